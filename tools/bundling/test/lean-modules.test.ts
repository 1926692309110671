import { join } from "node:path";
import { limits } from "../../../packages/api/src/limits.ts";
import { expect, test } from "vitest";
import { ROOT_DIRECTORY } from "../../workspace/workspace.ts";
import { leanModule } from "../lean-modules.ts";

async function lean(text: string, source = "packages/client/src/example.ts"): Promise<string> {
  return (await leanModule(join(ROOT_DIRECTORY, source), text)).replaceAll(/\s+/g, " ").trim();
}

test("constants and limits become their values, except where a name means something else", async () => {
  const code = await lean(`import { limits } from "@aspenjs/api";
const KIB = 1_024;
const BOTH = 2 * KIB + limits.keyBytesMax;
const { peersMax: most } = limits;
use({ KIB }, BOTH, most, "KIB", other.KIB, (KIB: number, limits: Limits) => KIB + limits.keyBytesMax);`);
  expect(code).toContain(`const most = ${limits.peersMax};`);
  expect(code).toContain(`use({ KIB: 1024 }, ${2_048 + limits.keyBytesMax}, most, "KIB", other.KIB, (`);
  expect(code).toMatch(/\((KIB\d*), (limits\d*)\) => \1 \+ \2\.keyBytesMax/);
});

test("code that needs a whole table still imports it, and other limits stay", async () => {
  const code = await lean(`import { limits } from "@aspenjs/api";
import { limits as others } from "@aspenjs/transport";
use(limits, others.streamsMax);`);
  expect(code).toContain(`import { limits as limitsTable } from "@aspenjs/api";`);
  expect(code).toContain("use(limitsTable, others.streamsMax);");
});

test("only the message of an assertion depends on the platform", async () => {
  const code = await lean(`import { assert } from "@aspenjs/runtime/internal";
assert(
  isOne(kind, "a"),
  \`it is known\`,
);
assert(isOne(kind, "b"), problem);
refuse(kind, "a refusal");`);
  expect(code).toContain('assert( isOne(kind, "a"), HAS_ASSERTION_MESSAGES && `it is known` );');
  expect(code).toContain('assert(isOne(kind, "b"), problem); refuse(kind, "a refusal");');
});

test("the details of a malformed message depend on the platform, and those of a damaged backup do not", async () => {
  const text = `if (row.integer("term", 1) > map.get("most")) throw new DecodeError("a term is too high");`;
  const code = await lean(text, "packages/protocol/src/example.ts");
  expect(code).toContain('row.integer(HAS_DETAILS ? "term" : "cell", 1) > map.get("most")');
  expect(code).toContain('new DecodeError(HAS_DETAILS ? "a term is too high" : "a message is malformed")');
  expect(await lean(text, "packages/protocol/src/backup/example.ts")).toBe(text);
});

test("a function can still be called before its line, and keeps its `this` and `arguments`", async () => {
  const code = await leanModule(
    join(ROOT_DIRECTORY, "packages/client/src/example.ts"),
    `export const results = [early({ value: 1 }), early.name, count(1, 2), own.call("it"), await late()];
function early({
  value,
}: Given): number {
  return value;
}
function count() { return arguments.length; }
function own() { return this; }
async function late() { return "late"; }`,
  );
  expect(code).toContain("const early = (");
  expect(await import(`data:text/javascript,${encodeURIComponent(code)}`)).toMatchObject({
    results: [1, "early", 2, "it", "late"],
  });
});

test("noble throws where it did, and the modules of nodes stay as they are", async () => {
  const thrown = `if (bad)\n    throw new TypeError('a' +\n  f(b));\nnext("c");`;
  expect(await lean(thrown, "node_modules/@noble/hashes/utils.js")).toBe('if (bad) throw new TypeError(); next("c");');
  expect(await lean("const A = 1;\nuse(A);", "packages/raft/src/example.ts")).toBe("const A = 1; use(A);");
});
