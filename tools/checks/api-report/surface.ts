/** Reads what the entry points of a workspace export, from the type declarations that its users would get. */
import { mkdtempSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, relative } from "node:path";
import ts from "typescript";
import { requireCommand } from "../../support/helpers/run-command.ts";
import {
  BROWSER_CONDITION,
  entrySources,
  ROOT_DIRECTORY,
  type WorkspacePackage,
} from "../../support/helpers/workspace.ts";

export interface Declared {
  readonly name: string;
  /** The folder of the package that declares it: `packages/ports`. */
  readonly folder: string;
  /** The text of the declaration, without comments, and without members that are private or marked `@internal`. */
  readonly signature: string;
  readonly isDocumented: boolean;
  /** The declarations of the workspace that the signature names. */
  readonly references: () => readonly Declared[];
}

export interface ExportedName {
  readonly name: string;
  readonly declared: Declared;
}

export interface Entry {
  /**
   * The import path, such as `@aspenjs/ports/testing`. For the browser variant of an entry, it ends with `FOR_BROWSERS`.
   */
  readonly specifier: string;
  readonly folder: string;
  /** The source file of the entry point, relative to the repository's root. */
  readonly source: string;
  readonly names: readonly ExportedName[];
}

export const FOR_BROWSERS = " in a browser";

const printer = ts.createPrinter({ removeComments: true, newLine: ts.NewLineKind.LineFeed });

export async function readEntries(root: string, packages: readonly WorkspacePackage[]): Promise<Entry[]> {
  const sources = packages.flatMap((each) =>
    ([undefined, BROWSER_CONDITION] as const).flatMap((platform) =>
      [...entrySources(each, platform)].map(([name, source]) => {
        return { specifier: platform === undefined ? name : name + FOR_BROWSERS, folder: each.folder, source };
      }),
    ),
  );
  const output = realpathSync(mkdtempSync(join(tmpdir(), "aspen-api-")));
  try {
    await emitDeclarations(root, sources, output);
    const files = new Map(sources.map(({ specifier, source }) => [specifier, declarationFile(join(output, source))]));
    const program = linkDeclarations(files);
    const exportsOf = exportReader(program.getTypeChecker(), output);
    return sources.map((entry) => {
      const file = program.getSourceFile(files.get(entry.specifier) ?? "");
      if (file === undefined) throw new Error(`the compiler wrote no declarations for ${entry.source}`);
      return { ...entry, names: exportsOf(file) };
    });
  } finally {
    rmSync(output, { recursive: true });
  }
}

function declarationFile(source: string): string {
  return source.replace(/\.tsx?$/, ".d.ts");
}

/** Writes the declaration files with the native TypeScript compiler, which is much faster than the one with an API. */
async function emitDeclarations(root: string, entries: readonly Omit<Entry, "names">[], outDir: string): Promise<void> {
  const compilerOptions = {
    noEmit: false,
    noCheck: true,
    declaration: true,
    emitDeclarationOnly: true,
    rootDir: root,
    outDir,
    typeRoots: [join(ROOT_DIRECTORY, "node_modules/@types")],
    // Packages are mapped to their sources, because the compiler emits nothing for files found through `node_modules`.
    paths: Object.fromEntries(entries.map(({ specifier, source }) => [specifier, [join(root, source)]])),
  };
  const files = entries.map(({ source }) => join(root, source));
  const config = { extends: join(ROOT_DIRECTORY, "tsconfig.base.json"), compilerOptions, files };
  writeFileSync(join(outDir, "tsconfig.json"), JSON.stringify(config));
  await requireCommand(process.execPath, [
    join(ROOT_DIRECTORY, "node_modules/@typescript/native/bin/tsc"),
    "-p",
    outDir,
  ]);
}

/** Loads the declarations. Only names are resolved, so neither the standard library nor dependencies are needed. */
function linkDeclarations(entryFiles: ReadonlyMap<string, string>): ts.Program {
  const options = { noLib: true, types: [], module: ts.ModuleKind.Preserve };
  const host = ts.createCompilerHost(options, true);
  host.resolveModuleNameLiterals = (literals, importer) =>
    literals.map(({ text }) => {
      const file = text.startsWith(".") ? declarationFile(join(dirname(importer), text)) : entryFiles.get(text);
      return { resolvedModule: file === undefined ? undefined : { resolvedFileName: file, extension: ".d.ts" } };
    });
  return ts.createProgram([...entryFiles.values()], options, host);
}

function exportReader(checker: ts.TypeChecker, output: string): (file: ts.SourceFile) => ExportedName[] {
  const known = new Map<ts.Symbol, Declared>();
  const declaredBy = (alias: ts.Symbol): Declared | undefined => {
    const symbol = (alias.flags & ts.SymbolFlags.Alias) === 0 ? alias : checker.getAliasedSymbol(alias);
    const isNamespace = alias.declarations?.some(ts.isNamespaceExport) === true;
    const statements = (symbol.declarations ?? []).flatMap((node) =>
      isNamespace && ts.isSourceFile(node) ? node.statements : topLevelStatement(node),
    );
    const file = statements[0]?.getSourceFile();
    if (file === undefined) return undefined;
    let references: Declared[] | undefined;
    const declared = known.get(symbol) ?? {
      name: symbol.name,
      folder: relative(output, file.fileName).split(/[/\\]/).slice(0, 2).join("/"),
      signature: statements.map(signatureOf).join("\n"),
      isDocumented: ts.displayPartsToString(symbol.getDocumentationComment(undefined)).trim() !== "",
      references: () => (references ??= statements.flatMap(referencesIn)),
    };
    known.set(symbol, declared);
    return declared;
  };
  const referencesIn = (node: ts.Node): Declared[] => {
    if (ts.isClassElement(node) && isHidden(node)) return [];
    const symbol = ts.isIdentifier(node) ? checker.getSymbolAtLocation(node) : undefined;
    const found = [(symbol === undefined ? undefined : declaredBy(symbol)) ?? []].flat();
    ts.forEachChild(node, (child) => void found.push(...referencesIn(child)));
    return found;
  };
  return (file) => {
    const module = checker.getSymbolAtLocation(file);
    const names = (module === undefined ? [] : checker.getExportsOfModule(module)).map((symbol) => {
      const declared = declaredBy(symbol);
      if (declared === undefined) {
        throw new Error(`${symbol.name} of ${relative(output, file.fileName)} is not declared`);
      }
      return { name: symbol.name, declared };
    });
    return names.sort(byName);
  };
}

/** Returns the top-level statement that makes the declaration, or nothing for a member, a parameter or the like. */
function topLevelStatement(declaration: ts.Declaration): ts.Node[] {
  const node = ts.isVariableDeclaration(declaration) ? declaration.parent.parent : declaration;
  return ts.isSourceFile(node) || !ts.isSourceFile(node.parent) ? [] : [node];
}

function isHidden(member: ts.ClassElement): boolean {
  if (member.name !== undefined && ts.isPrivateIdentifier(member.name)) return true;
  const isPrivate = (ts.getCombinedModifierFlags(member) & ts.ModifierFlags.Private) !== 0;
  return isPrivate || ts.getJSDocTags(member).some(({ tagName }) => tagName.text === "internal");
}

function withoutHiddenMembers(node: ts.Node): ts.Node {
  if (!ts.isClassDeclaration(node)) return node;
  const { modifiers, name, typeParameters, heritageClauses } = node;
  const members = node.members.filter((member) => !isHidden(member));
  return ts.factory.updateClassDeclaration(node, modifiers, name, typeParameters, heritageClauses, members);
}

function signatureOf(statement: ts.Node): string {
  return printer
    .printNode(ts.EmitHint.Unspecified, withoutHiddenMembers(statement), statement.getSourceFile())
    .replace(/^(?:export )?(?:declare )?/, "")
    .replaceAll(/import\("(?:\.|@aspenjs\/)[^"]*"\)\./g, "")
    .replaceAll(/^ +/gm, (indent) => indent.slice(indent.length / 2));
}

/** Compares names by their code units, so that the order is the same in every locale. */
export function byName(left: { readonly name: string }, right: { readonly name: string }): number {
  return Number(left.name > right.name) - Number(left.name < right.name);
}

export function isInternal({ specifier }: Pick<Entry, "specifier">): boolean {
  return specifier.split(/[/ ]/).includes("internal");
}

export function publicNames(entry: Entry): readonly ExportedName[] {
  return isInternal(entry) ? [] : entry.names;
}
