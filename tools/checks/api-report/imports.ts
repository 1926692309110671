export interface NamedImport {
  readonly specifier: string;
  readonly name: string;
}

/**
 * Imports are found by patterns, not by a parser, so that those in Markdown and in the strings of tests are found too.
 */
const IMPORTS = [
  /\b(?:import|export)(?: type)? \{(?<names>[^{}]*)\} from "(?<specifier>[^"]+)"/g,
  /\{(?<names>[^{}]*)\} =\s+await import\("(?<specifier>[^"]+)"\)/g,
  /\bimport\("(?<specifier>[^"]+)"\)\)?\.(?<names>\w+)/g,
];

/** The names that a text imports or exports from other modules, as those modules call them. */
export function namedImports(text: string): NamedImport[] {
  return IMPORTS.flatMap((pattern) => [...text.matchAll(pattern)]).flatMap(({ groups = {} }) => {
    const items = (groups["names"] ?? "").replaceAll(/\/\*[\s\S]*?\*\/|\/\/.*/g, "").split(",");
    const names = items.flatMap((item) => /^\s*(?:type\s+)?(\w+)/.exec(item)?.[1] ?? []);
    return names.map((name) => ({ specifier: groups["specifier"] ?? "", name }));
  });
}
