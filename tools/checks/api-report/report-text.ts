import { byName, isInternal, publicNames, type Declared, type Entry } from "./surface.ts";

const HEAD = `\`pnpm tool api-report\` writes this file, so that a change of the public surface shows in review. The entry points below
\`./internal\` carry no promise and are left out.`;

/** The report of the package in `folder`. `entries` are those of all packages. */
export function reportText(packageName: string, folder: string, entries: readonly Entry[]): string {
  const own = entries.filter((entry) => entry.folder === folder && !isInternal(entry));
  const printed = new Set<Declared>();
  const sections = own.map((entry) => entrySection(entry, entries, printed));
  const unnamed = unexportedTypes(folder, entries).map(({ signature }) => signature);
  if (unnamed.length > 0) sections.push(`## Used by public signatures, but not exported\n\n${codeBlock(unnamed)}`);
  return `${[`# API report of ${packageName}`, HEAD, ...sections].join("\n\n")}\n`;
}

function entrySection(entry: Entry, entries: readonly Entry[], printed: Set<Declared>): string {
  const names = publicNames(entry);
  const lines = names.map(({ name, declared }) => {
    const isElsewhere =
      printed.has(declared) || (declared.folder !== entry.folder && isPublicAtHome(declared, entries));
    if (isElsewhere) return `// ${name}: see ${declared.name} of ${declared.folder}`;
    printed.add(declared);
    return name === declared.name ? declared.signature : `// Exported as ${name}.\n${declared.signature}`;
  });
  return [
    `## ${entry.specifier}`,
    `Public names: ${names.length}`,
    ...(lines.length === 0 ? [] : [codeBlock(lines)]),
  ].join("\n\n");
}

function isPublicAtHome(declared: Declared, entries: readonly Entry[]): boolean {
  const home = entries.filter(({ folder }) => folder === declared.folder);
  return home.flatMap(publicNames).some((name) => name.declared === declared);
}

/**
 * Returns the types that public signatures use but no entry point exports. They are reported too, by the package that
 * declares them, because changing one changes a public type.
 */
function unexportedTypes(folder: string, entries: readonly Entry[]): Declared[] {
  const exported = new Set(entries.flatMap(publicNames).map(({ declared }) => declared));
  const reached = new Set(exported);
  for (const declared of reached) for (const next of declared.references()) reached.add(next);
  return [...reached].filter((declared) => declared.folder === folder && !exported.has(declared)).sort(byName);
}

function codeBlock(signatures: readonly string[]): string {
  return ["```ts", ...signatures, "```"].join("\n");
}
