/** These rules keep the code for old stored data in the `migrations` folders, to which they do not apply. */
import { join, relative, sep } from "node:path";
import { INVALID_REQUEST_READERS } from "./invalid-request-readers.ts";
import { forbidText, type Node, type Rule } from "./rule.ts";

/** Matches `0.4.0`, but no part of an address such as `10.0.1.2`, and not `0.0.4`, the version of Prometheus' format. */
const RELEASE_NUMBER = String.raw`(?<![\d.])0\.[1-9]\d*\.\d+(?!\.?\d)`;
/** The two words may stand on two lines of a comment. */
const EARLIER_RELEASE = String.raw`\b(?:earlier|older|previous)[\s*/]+releases?\b`;

export const noReleaseNames = forbidText(
  new RegExp(`${RELEASE_NUMBER}|${EARLIER_RELEASE}`, "gi"),
  "move code that reads old stored data into a folder called migrations, or describe the capability instead.",
);

export const noUnknownRequestText = forbidText(
  /"unknownRequest"|not a (?:request|message) of this protocol|not an admission message/g,
  "use isUnknownRequest or mustDecodeRequest of @aspenjs/protocol/internal.",
);

const ROOT_DIRECTORY = join(import.meta.dirname, "../../..");
const LIST = "tools/checks/lint-rules/invalid-request-readers.ts";

/** Reports a test for the code `invalid_request`, unless `INVALID_REQUEST_READERS` gives a reason for the file. */
export const noBareInvalidRequest: Rule = {
  create(context) {
    const path = relative(ROOT_DIRECTORY, context.filename).replaceAll(sep, "/");
    const isListed = path in INVALID_REQUEST_READERS;
    let hasTest = false;
    return {
      Literal(node) {
        if (node.value !== "invalid_request" || !isTest(node.parent)) return;
        hasTest = true;
        if (isListed) return;
        const message =
          "invalid_request does not show that a peer is old: use isUnknownRequest of @aspenjs/protocol/internal. " +
          `If the code has another purpose here, list the file in ${LIST}.`;
        context.report({ node, message });
      },
      "Program:exit"(node) {
        if (isListed && !hasTest) context.report({ node, message: `Remove this file from ${LIST}.` });
      },
    };
  },
};

/** Whether the parent of an error code is a comparison, a `case`, a call of `isCode`, or a list of codes. */
function isTest(parent: Node): boolean {
  if (parent.type === "CallExpression") {
    const name = parent.callee.type === "MemberExpression" ? parent.callee.property : parent.callee;
    return name.type === "Identifier" && name.name === "isCode";
  }
  if (parent.type === "ArrayExpression") {
    return parent.elements.every((each) => each?.type === "SpreadElement" || isCode(each));
  }
  return parent.type === "BinaryExpression" || parent.type === "SwitchCase";
}

const isCode = (node: Node | null): boolean => node?.type === "Literal" && /^[a-z_]+$/.test(String(node.value));
