import { HARMLESS_ADVICE } from "./harmless-advice.ts";
import type { Node, Rule } from "./rule.ts";

/**
 * Matches the words for things that hold data. `…` is a placeholder in a message, and may be a path. Keys are left out,
 * because a user who deletes a key knows what is lost.
 */
const HOLDER = String.raw`(?:director(?:y|ies)|folder|files?|cop(?:y|ies)|data|disk|volume|nodes?|member|voter|it|them|one|…)`;
const STEPS: readonly RegExp[] = [
  /\bempty (?:data )?(?:director(?:y|ies)|ones?|disk|volume)\b/,
  new RegExp(
    String.raw`\b(?:clear|delete|discard|empty|erase|move|remove|replace|reset|wipe) (?:[\w/-]+ ){0,2}?(?:\w+/)?${HOLDER}(?![\w-])`,
    "i",
  ),
  /\brestore (?:a backup|it|the file|…)/i,
  /\b(?:anew|afresh|from scratch|start over|join again|rm -r)/,
  /aspen-node (?:recover|restore|undo-recovery)|aspen cluster (?:remove|replace)|deleteDocument/,
];

/** Calls whose texts are not checked. They state an invariant, or name a command whose own help warns of the loss. */
const WITHOUT_ADVICE = /^assert$|\.(?:examples|summary)$/;

/**
 * Matches a warning of data loss. "Is lost for good" does not count, because it says when to take a step, not what the
 * step costs.
 */
const LOSS = /\bloses?\b|\b(?:is|are|be) lost\b(?! for good)/;

const HARMLESS_STARTS = Object.values(HARMLESS_ADVICE).flat();

/**
 * Reports a text that advises a step that can cost data, such as "start with an empty directory", and does not say what
 * the step loses. Concatenated strings count as one text, and so does an array of steps. Each interpolated expression
 * becomes `…`.
 */
export const destructiveAdvice: Rule = {
  create(context) {
    /** The nodes that were checked as part of a longer text. Parents are visited before their children. */
    const merged = new Set<Node>();
    const isExempt = (node: Node): boolean => {
      const { parent } = node;
      if (parent === null) return false;
      const isArgument = parent.type === "CallExpression" && parent.callee !== node;
      return (isArgument && WITHOUT_ADVICE.test(context.sourceCode.getText(parent.callee))) || isExempt(parent);
    };
    const check = (node: Node): void => {
      const text = merged.has(node) ? undefined : textOf(node, merged);
      if (text === undefined || !STEPS.some((step) => step.test(text)) || LOSS.test(text) || isExempt(node)) return;
      if (HARMLESS_STARTS.some((start) => `${text.trim()}$`.startsWith(start))) return;
      const message =
        `${JSON.stringify(text.slice(0, 80))} advises a step that can cost data. Say what is lost, or that nothing is, ` +
        "or give a reason in tools/checks/lint-rules/harmless-advice.ts.";
      context.report({ node, message });
    };
    return { Literal: check, TemplateLiteral: check, BinaryExpression: check, ArrayExpression: check };
  },
};

/** @param merged collects the nodes whose text is part of the result */
function textOf(node: Node, merged: Set<Node>): string | undefined {
  const part = (child: Node): string => {
    merged.add(child);
    return textOf(child, merged) ?? "…";
  };
  if (node.type === "Literal") return typeof node.value === "string" ? node.value : undefined;
  if (node.type === "TemplateLiteral") return node.quasis.map(({ value }) => value.cooked).join("…");
  if (node.type === "BinaryExpression" && node.operator === "+") return part(node.left) + part(node.right);
  return node.type === "ArrayExpression" ? stepsOf(node, merged).map(part).join("\n") : undefined;
}

/** Returns the elements of an array, including those that depend on a condition. */
function stepsOf(node: Node, merged: Set<Node>): Node[] {
  const inner = (child: Node | null): Node[] => (child === null ? [] : stepsOf(child, merged));
  merged.add(node);
  if (node.type === "ArrayExpression") return node.elements.flatMap(inner);
  if (node.type === "SpreadElement") return inner(node.argument);
  return node.type === "ConditionalExpression" ? [node.consequent, node.alternate].flatMap(inner) : [node];
}
