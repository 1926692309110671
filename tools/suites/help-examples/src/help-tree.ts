/** Finds the commands of a program, and their examples, in its help texts. */

export interface Example {
  /** The example's command line, as it would be typed into a shell. */
  readonly line: string;
  readonly remark: string;
}

export interface CommandHelp {
  /** The whole command, such as `aspen kv get`. */
  readonly command: string;
  readonly examples: readonly Example[];
}

/** Returns the examples of the command and then of all its subcommands, in the order of the help text. */
export async function commandTree(
  command: string,
  helpOf: (command: string) => Promise<string>,
): Promise<CommandHelp[]> {
  const help = await helpOf(command);
  const [wide] = /.{81,}/.exec(help) ?? [];
  if (wide !== undefined) throw new Error(`the help of ${command} is wider than 80 columns: ${wide}`);
  // An example's `#` remark is beside its command or above it, and a long command continues after a backslash.
  const text = (help.split(/^Examples:\n/m)[1] ?? "").replaceAll(/\\\n +/g, "");
  const examples = [...text.matchAll(/((?:^ +# .*\n)*)^ +(\S.*)/gm)].map(([, above = "", example = ""]) => {
    const [line = "", remark = above.replaceAll(/\s+# /g, " ").trim()] = example.split(/ {2,}# /);
    return { line, remark };
  });
  const names = section(help, "Commands").flatMap((line) => /^ {2}([a-z][\w-]*)/.exec(line)?.[1] ?? []);
  const tree: CommandHelp[] = [{ command, examples }];
  for (const name of names) if (name !== "help") tree.push(...(await commandTree(`${command} ${name}`, helpOf)));
  return tree;
}

/** The commands whose help has no example that calls them. */
export function withoutExample(tree: readonly CommandHelp[]): string[] {
  return tree
    .filter(({ command, examples }) => !examples.some(({ line }) => `${line} `.includes(`${command} `)))
    .map(({ command }) => command);
}

/** Returns the examples of all commands. One that several help texts show is kept only at its first place. */
export function distinctExamples(tree: readonly CommandHelp[]): Example[] {
  const all = tree.flatMap(({ examples }) => examples);
  return all.filter(({ line }, position) => all.findIndex((other) => other.line === line) === position);
}

function section(help: string, heading: string): string[] {
  const lines = new RegExp(`^${heading}:\\n((?: .*\\n?)+)`, "m").exec(help)?.[1];
  return lines?.trimEnd().split("\n") ?? [];
}
