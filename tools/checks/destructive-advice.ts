/** Finds the texts of a source file that advise a step which can cost data. */
import ts from "typescript";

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

export const namesLoss = (text: string): boolean => LOSS.test(text);

/**
 * Returns the texts in a source file that advise a destructive step. Concatenated strings count as one text, and so
 * does an array of steps. Each interpolated expression becomes `…`.
 */
export function destructiveAdvice(source: string): string[] {
  const file = ts.createSourceFile("source.ts", source, ts.ScriptTarget.Latest);
  const found: string[] = [];
  const visit = (node: ts.Node): void => {
    if (ts.isCallExpression(node) && WITHOUT_ADVICE.test(node.expression.getText(file))) {
      return visit(node.expression);
    }
    const inner: ts.Node[] = [];
    const text = textOf(node, inner);
    if (text === undefined) return ts.forEachChild(node, visit);
    if (STEPS.some((step) => step.test(text))) found.push(text);
    for (const each of inner) visit(each);
  };
  visit(file);
  return found;
}

/** @param inner collects the expressions behind the placeholders, which may have texts of their own */
function textOf(node: ts.Node, inner: ts.Node[]): string | undefined {
  const part = (child: ts.Node): string => {
    const text = textOf(child, inner);
    if (text === undefined) inner.push(child);
    return text ?? "…";
  };
  if (ts.isStringLiteralLike(node)) return node.text;
  if (ts.isTemplateExpression(node)) {
    inner.push(...node.templateSpans.map(({ expression }) => expression));
    return [node.head, ...node.templateSpans.map(({ literal }) => literal)].map(({ text }) => text).join("…");
  }
  if (ts.isBinaryExpression(node) && node.operatorToken.kind === ts.SyntaxKind.PlusToken) {
    return part(node.left) + part(node.right);
  }
  return ts.isArrayLiteralExpression(node) ? stepsOf(node).map(part).join("\n") : undefined;
}

/** The elements of a list, with those that depend on a condition. */
function stepsOf(node: ts.Node): readonly ts.Node[] {
  if (ts.isArrayLiteralExpression(node)) return node.elements.flatMap(stepsOf);
  if (ts.isSpreadElement(node) || ts.isParenthesizedExpression(node)) return stepsOf(node.expression);
  return ts.isConditionalExpression(node) ? [node.whenTrue, node.whenFalse].flatMap(stepsOf) : [node];
}
