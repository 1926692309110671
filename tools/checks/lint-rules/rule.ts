import type { RuleTester } from "oxlint/plugins-dev";

// Oxlint exports these types only through its tester.
export type Rule = Parameters<RuleTester["run"]>[1];
type Visitor = ReturnType<NonNullable<Rule["create"]>>;
export type Node = Parameters<NonNullable<Visitor[string]>>[0];

/**
 * Creates a rule that reports each match of a pattern in the text of a file, including its comments.
 * @param pattern must have the flag `g`
 */
export function forbidText(pattern: RegExp, advice: string): Rule {
  return {
    create: (context) => ({
      Program() {
        for (const { 0: text, index } of context.sourceCode.text.matchAll(pattern)) {
          const message = `"${text.trim().replaceAll(/\s*\n\s*(\*|\/\/)?\s*/g, " ")}": ${advice}`;
          context.report({ node: { range: [index, index + text.length] }, message });
        }
      },
    }),
  };
}
