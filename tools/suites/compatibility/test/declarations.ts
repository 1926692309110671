/** The type declarations of a checkout, in a form in which those of two releases can be compared. */
import { existsSync, globSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { requireCommand } from "../../../support/helpers/run-command.ts";
import { SOURCE_CONDITION, type Manifest } from "../../../support/helpers/workspace.ts";

const COMMENT = /^ *\/\*\*[\s\S]*?\*\/\n/gm;
/** Two classes with private members are never assignable to each other. */
const PRIVATE_MEMBER = /^ *(?:#private;|private (?!constructor).*)\n/gm;
const SPECIFIER = /(?<=from "|import\(")[^"]+/g;

/** `entryFile("@aspenjs/raft/fs")` has the exports of that entry point. */
export const entryFile = (entryPoint: string): string => `${entryPoint.replaceAll("/", "-")}.d.ts`;

/** Writes what the entry points of the packages reach to `target`. `scratch` gets the output of the compiler. */
export async function writeDeclarations(root: string, scratch: string, target: string): Promise<void> {
  const config = {
    extends: join(root, "tsconfig.base.json"),
    compilerOptions: {
      noEmit: false,
      noCheck: true,
      declaration: true,
      emitDeclarationOnly: true,
      rootDir: join(root, "packages"),
      outDir: scratch,
      typeRoots: [join(root, "node_modules/@types")],
    },
    include: [join(root, "packages/*/src")],
    exclude: [join(root, "packages/**/*.test.ts")],
  };
  write(join(scratch, "tsconfig.json"), JSON.stringify(config));
  await requireCommand("tsc", ["-p", scratch]);
  const copy = (source: string): void => {
    const file = source.replace(/\.ts$/, ".d.ts");
    if (existsSync(join(target, file))) return;
    const imported: string[] = [];
    const text = readFileSync(join(scratch, file), "utf8").replaceAll(COMMENT, "").replaceAll(PRIVATE_MEMBER, "");
    const linked = text.replaceAll(SPECIFIER, (name) => {
      if (name.startsWith(".")) imported.push(join(dirname(file), name));
      return name.startsWith("@aspenjs/") ? relative(dirname(file), entryFile(name)).replace(/\.d\.ts$/, ".ts") : name;
    });
    write(join(target, file), linked);
    for (const next of imported) copy(next);
  };
  for (const [entryPoint, source] of sourcesOfEntryPoints(root)) {
    // `export *` leaves out a default export.
    const hasDefault = /^export (default |.* as default\b)/m.test(readFileSync(join(root, "packages", source), "utf8"));
    const lines = ["*", ...(hasDefault ? ["{ default }"] : [])].map((names) => `export ${names} from "./${source}";\n`);
    write(join(target, entryFile(entryPoint)), lines.join(""));
    copy(source);
  }
}

function sourcesOfEntryPoints(root: string): ReadonlyMap<string, string> {
  const sources = new Map<string, string>();
  for (const file of globSync("*/package.json", { cwd: join(root, "packages") })) {
    const { name, exports = {} } = JSON.parse(readFileSync(join(root, "packages", file), "utf8")) as Manifest;
    for (const [subpath, paths] of Object.entries(exports)) {
      const source = typeof paths === "string" ? undefined : paths[SOURCE_CONDITION];
      if (typeof source === "string") sources.set(`${name}${subpath.slice(1)}`, join(dirname(file), source));
    }
  }
  return sources;
}

function write(path: string, text: string): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
}
