/** Lays out the help of commands as Markdown. What several commands share is explained once, and linked from the others. */
import type { defineProgram } from "../../../apps/node/src/command-line.ts";

type Command = ReturnType<typeof defineProgram>;

/** A repeated text below this length is quicker to read again than to look up. */
const LINKED_CHARACTERS_MIN = { option: 40, paragraph: 150 };

/** Flags, URLs and words with characters of Markdown become code. */
export const prose = (text: string): string =>
  text.replaceAll(/--[a-z-]*|[^\s("]*(?:[_*<\\]|:\/\/)(?:\S*[^\s,.;)])?/g, "`$&`");

const item = (term: string, text: string): string => `- \`${term}\`: ${prose(text)}`;
const link = (text: string, path: string): string => `[\`${text}\`](#${path.replaceAll(" ", "-")})`;

/** The sections of one page, which must be requested in the order in which they appear. */
export class CommandSections {
  /** For each option and paragraph, the command whose section has it. */
  readonly #places = new Map<string, string>();

  /** @param explained the options of the whole group, and the arguments of its earlier commands */
  of(command: Command, parent: string, explained = new Set<string>()): string {
    const path = `${parent} ${command.name()}`.trim();
    const help = command.createHelp();
    const parameters = help
      .visibleArguments(command)
      .filter((each) => help.argumentDescription(each) !== `the ${each.name()}`)
      .map((each) => item(each.name(), help.argumentDescription(each)))
      .filter((line) => !explained.has(line));
    for (const line of parameters) explained.add(line);
    const own = this.#options(
      optionsOf(command).filter(({ line }) => !explained.has(line)),
      path,
    );
    const ofGroup = optionsOfAll(command.commands);
    const inGroup = new Set(ofGroup.map(({ line }) => line));
    const hasUsage = command.commands.length === 0 && command.usage() !== "[options]";
    return [
      `${parent.includes(" ") ? "###" : "##"} ${path}`,
      hasUsage ? `\`${path} ${command.usage().replace("[options] ", "")}\`` : "",
      ...new Set(paragraphsOf(command).map((each) => this.#paragraph(each, path))),
      [...parameters, ...own].join("\n"),
      ofGroup.length > 0 ? `All its commands take:\n\n${this.#options(ofGroup, path).join("\n")}` : "",
      ...command.commands.map((each) => this.of(each, path, inGroup)),
    ].join("\n\n");
  }

  /** Returns a list item for each new option, and one item with links for all that were explained before. */
  #options(options: readonly ListedOption[], path: string): string[] {
    const lines: string[] = [];
    const links: string[] = [];
    for (const { name, line } of options) {
      const place = line.length < LINKED_CHARACTERS_MIN.option ? path : this.#firstPlace(line, path);
      if (place === path) lines.push(line);
      else links.push(link(name, place));
    }
    return links.length === 0 ? lines : [...lines, `- ${links.join(", ")}`];
  }

  #paragraph(text: string, path: string): string {
    const place = text.length < LINKED_CHARACTERS_MIN.paragraph ? path : this.#firstPlace(text, path);
    return place === path ? text : `Otherwise it behaves like ${link(place, place)}.`;
  }

  #firstPlace(text: string, path: string): string {
    const place = this.#places.get(text) ?? path;
    this.#places.set(text, place);
    return place;
  }
}

interface ListedOption {
  readonly name: string;
  readonly line: string;
}

function optionsOf(command: Command): ListedOption[] {
  const help = command.createHelp();
  return command.options
    .filter((each) => !each.hidden)
    .map((each) => ({ name: each.long ?? each.flags, line: item(each.flags, help.optionDescription(each)) }));
}

/** The options that every command of a group has. The only command of a group keeps its own. */
function optionsOfAll(commands: readonly Command[]): ListedOption[] {
  const [first = [], ...others] = commands.map(optionsOf);
  if (others.length === 0) return [];
  return first.filter(({ line }) => others.every((options) => options.some((each) => each.line === line)));
}

/** The description and the notes of a command's help, without its examples. Indented lines become a block of code. */
function paragraphsOf(command: Command): string[] {
  const sentences = command.description().replace(/^[a-z].*/, (text) => `Use it to ${text}.`);
  let notes = `${sentences.replaceAll(/(?<!\n)\n(?=\S)/g, " ")}\n`;
  const write = (text: string): void => void (notes += text.split("Examples:")[0]);
  // Commander has the notes of a help only as listeners, and its types leave out `emit`.
  (command.configureOutput({ getOutHelpWidth: () => 1e6 }) as Command & NodeJS.EventEmitter).emit("afterHelp", {
    command,
    write,
  });
  return notes.split(/((?:^ {2}.*\n+)+)/m).flatMap((part, at) =>
    at % 2 === 0
      ? prose(part)
          .trim()
          .split(/\n{2,}/)
      : `\`\`\`text\n${part.trimEnd()}\n\`\`\``,
  );
}
