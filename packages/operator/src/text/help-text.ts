/**
 * Commander's functions that return the terminal's width. They are needed here, because Commander wraps its own lists,
 * but prints added help text as it is.
 */
import { wrapWords } from "./text-width.ts";

type HelpWidths = Partial<Record<"getOutHelpWidth" | "getErrHelpWidth", () => number | undefined>>;

/** What commander passes to the function of `addHelpText`. */
interface HelpContext {
  readonly error: boolean;
  readonly command: { configureOutput(): HelpWidths };
}

const COLUMNS_DEFAULT = 80;
const SHELL_WORD = /(?:--\S+ (?!-))?(?:'[^']*'|"[^"]*"|\S)+/g;

/**
 * Returns a function for Commander's `addHelpText` that wraps paragraphs, indented lists and the lines after
 * `Examples:` to the terminal's width.
 */
export function fittedHelp(text: string): (context: HelpContext) => string {
  return ({ error, command }) => {
    const columns = command.configureOutput()[error ? "getErrHelpWidth" : "getOutHelpWidth"]?.() || COLUMNS_DEFAULT;
    const [notes = "", examples] = text.split("\nExamples:\n");
    const lines = notes.replaceAll(/(?<=^\S.*)\n(?=\S)/gm, " ").split("\n");
    const below = examples === undefined ? [] : ["Examples:", ...exampleLines(examples.split("\n"), columns)];
    return [...lines.flatMap((line) => noteLines(line, columns)), ...below].join("\n");
  };
}

/**
 * Wraps one line of help text. In an entry of a list, the further lines are indented to the start of its description.
 */
function noteLines(line: string, columns: number): readonly string[] {
  const [term = ""] = /^ +(?:\S+ {2,})?/.exec(line) ?? [];
  const lines = wrapWords(line.slice(term.length).split(" "), columns - term.length);
  return lines.map((part, at) => (at === 0 ? term : " ".repeat(term.length)) + part);
}

/**
 * Fits example commands to the terminal. If there is no room beside the commands, their `#` remarks go above them. The
 * result can still be pasted into a shell.
 */
function exampleLines(examples: readonly string[], columns: number): readonly string[] {
  if (examples.every((example) => example.length <= columns)) return examples;
  return examples.flatMap((example, at) => {
    const [line = "", remark] = example.trim().split(/ {2,}# /);
    const parts = line.length + 2 <= columns ? [line] : wrapWords(line.match(SHELL_WORD) ?? [], columns - 6);
    const remarks = wrapWords(remark?.split(" ") ?? [], columns - 4).map((part) => `  # ${part}`);
    return [...(at === 0 ? [] : [""]), ...remarks, `  ${parts.join(" \\\n    ")}`];
  });
}
