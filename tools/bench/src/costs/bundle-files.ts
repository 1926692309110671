/**
 * Finds the source file for a position in the bundle of a node's thread. The bundle has neither comments nor a source
 * map. But it keeps the names of top-level declarations, apart from a number that makes each unique, and those of one
 * file stay together. So the names are looked up in this checkout, which also works for the bundle of a recent release.
 */
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import ts from "typescript";
import { ROOT_DIRECTORY } from "../../../support/helpers/workspace.ts";

/** The files that declare each name. */
type Declarations = ReadonlyMap<string, readonly string[]>;
/** Lines and columns count from 0. The code of libraries has no file. */
export type FileAt = (line: number, column: number) => string | undefined;

const DECLARATION = /^(?:export )?(?:async |abstract )?(?:function\*?|class|const|let) ([\w$]+)/gm;
/** The distances, nearest first, of the declarations that decide about an ambiguous or unknown name. */
const DISTANCES = [1, 2, 3, 4, 5, 6, 7, 8];

/** The names of the files leave out `packages/` and `src/`. */
export function readDeclarations(): Declarations {
  const declarations = new Map<string, string[]>();
  for (const path of globSync("packages/*/src/**/*.ts", { cwd: ROOT_DIRECTORY })) {
    if (/\.test\.ts$|\/testing\/|^packages\/simulation\//.test(path)) continue;
    const file = path.replace("packages/", "").replace("src/", "");
    for (const [, name = ""] of readFileSync(join(ROOT_DIRECTORY, path), "utf8").matchAll(DECLARATION)) {
      declarations.set(name, [...(declarations.get(name) ?? []), file]);
    }
  }
  return declarations;
}

/** @param text a part of the bundle, which is one function around all its modules */
export function mapBundle(text: string, declarations: Declarations): FileAt {
  const bundle = ts.createSourceFile("bundle.js", text, ts.ScriptTarget.Latest);
  const declared = (outerBlockOf(bundle)?.statements ?? []).flatMap((statement): readonly ts.NamedDeclaration[] => {
    if (ts.isVariableStatement(statement)) return statement.declarationList.declarations;
    return ts.isFunctionDeclaration(statement) ? [statement] : [];
  });
  const candidates = declared.map(({ name }) => {
    const word = name?.getText(bundle) ?? "";
    return declarations.get(word) ?? declarations.get(word.replace(/\d+$/, "")) ?? [];
  });
  return (line, column) => {
    const offset = bundle.getPositionOfLineAndCharacter(line, column);
    return chooseFile(
      candidates,
      declared.findLastIndex(({ pos }) => pos <= offset),
    );
  };
}

function outerBlockOf(node: ts.Node): ts.Block | undefined {
  return ts.isBlock(node) ? node : node.forEachChild(outerBlockOf);
}

function chooseFile(candidates: readonly (readonly string[])[], place: number): string | undefined {
  const own = candidates[place] ?? [];
  if (own.length === 1) return own[0];
  const certainAt = (distance: number): readonly string[] => {
    const files = candidates[place + distance];
    return files?.length === 1 ? files : [];
  };
  const near = DISTANCES.flatMap((distance) => [-distance, distance]).flatMap(certainAt);
  const chosen = near.find((file) => own.includes(file));
  if (chosen !== undefined) return chosen;
  // A name that the checkout no longer has belongs to the package that surrounds it.
  const [before] = DISTANCES.flatMap((distance) => certainAt(-distance));
  const [after] = DISTANCES.flatMap(certainAt);
  return before?.split("/")[0] === after?.split("/")[0] ? before : undefined;
}
