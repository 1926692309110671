import { cpSync, globSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { runCommand } from "../../../support/helpers/run-command.ts";
import { entryPoints, readWorkspace, ROOT_DIRECTORY } from "../../../support/helpers/workspace.ts";
import { entryFile, writeDeclarations } from "./declarations.ts";
import { documentedMembers, documentedNames, LAST_RELEASE, programFile } from "./programs.ts";
import { unpack } from "./releases.ts";

/**
 * `Lost` is the union of the documented paths that a program could use in the old type and not in the new one. Plain
 * assignability would also refuse additions, such as a new kind of finding or a new method of a class.
 */
const COMPARISON = `
type Documented = ${documentedMembers()
  .map((name) => `"${name}"`)
  .join(" | ")};
type Call = (...parameters: any) => any;
type Lost<Old, New, Path extends string, Depth extends 0[] = []> =
  0 extends 1 & Old ? never : [Old] extends [never] ? never : Depth["length"] extends 3 ? never
  : [Old] extends [string] ? ([New] extends [string] ? never : \`\${Path}: not text\`)
  : [Old] extends [number] ? ([New] extends [number] ? never : \`\${Path}: not a number\`)
  : [Old] extends [Uint8Array] ? ([New] extends [Uint8Array] ? never : \`\${Path}: not bytes\`)
  : [Old] extends [readonly unknown[]] ? ([New] extends [readonly unknown[]] ? never : \`\${Path}: not an array\`)
  : [Old, New] extends [infer Before extends Call, infer After extends Call]
    ? | (Parameters<Before>["length"] extends Parameters<After>["length"] ? never : \`\${Path}: other parameters\`)
      | Lost<Awaited<ReturnType<Before>>, Awaited<ReturnType<After>>, \`\${Path}()\`, [...Depth, 0]>
  : { [Key in keyof Old & Documented]: Key extends keyof New
        // A listener may get more arguments.
        ? Key extends \`on\${string}\` ? never : Lost<Old[Key] & {}, New[Key] & {}, \`\${Path}.\${Key}\`, [...Depth, 0]> : \`\${Path}.\${Key}\` }[keyof Old & Documented];
declare function nothing<Paths extends never>(): void;
`;

/** Names of types that cannot be written without arguments. The functions that use them are compared. */
function genericNames(directory: string): ReadonlySet<string> {
  const texts = globSync("**/*.d.ts", { cwd: directory }).map((file) => readFileSync(join(directory, file), "utf8"));
  return new Set(texts.flatMap((text) => text.match(/(?<=\b(?:interface|type) )\w+(?=<)/g) ?? []));
}

const importedName = (name: string): string => (name === "default" ? "default as defaultExport" : name);

/** Has the declarations of the last release in `released`, and the current ones in `today`. */
const directory = mkdtempSync(join(tmpdir(), "aspen-types-"));

beforeAll(async () => {
  await writeDeclarations(ROOT_DIRECTORY, join(directory, "compiled"), join(directory, "today"));
  // Declarations name types of libp2p and Yjs.
  symlinkSync(join(ROOT_DIRECTORY, "node_modules/.pnpm/node_modules"), join(directory, "node_modules"), "junction");
  writeFileSync(join(directory, "package.json"), JSON.stringify({ type: "module" }));
});
afterAll(() => rmSync(directory, { recursive: true }));

/** Compiles programs, given by the names of their files. The packages that they import are the current ones. */
async function expectToTypeCheck(programs: Readonly<Record<string, string>>): Promise<void> {
  for (const [name, code] of Object.entries(programs)) writeFileSync(join(directory, name), code);
  const current = readWorkspace(["packages"]).flatMap(({ manifest }) => entryPoints(manifest));
  const compilerOptions = {
    noUnusedLocals: false,
    noUnusedParameters: false,
    noErrorTruncation: true,
    customConditions: [],
    typeRoots: [join(ROOT_DIRECTORY, "node_modules/@types")],
    paths: Object.fromEntries(current.map((name) => [name, [`./today/${entryFile(name)}`]])),
  };
  const config = { extends: join(ROOT_DIRECTORY, "tsconfig.base.json"), compilerOptions, files: Object.keys(programs) };
  writeFileSync(join(directory, "tsconfig.json"), JSON.stringify(config));
  const { output, exitCode } = await runCommand("tsc", ["-p", directory, "--pretty", "false"]);
  expect({ output, exitCode }).toEqual({ output: "", exitCode: 0 });
}

test("the examples of the last release type-check, and so does an import of every documented name", async () => {
  const examples = globSync("*.txt", { cwd: programFile("examples") }).map((file): [string, string] => [
    `example-${file.replace(".txt", ".ts")}`,
    readFileSync(programFile(`examples/${file}`), "utf8"),
  ]);
  // With `verbatimModuleSyntax`, a value that has become a type cannot be imported without `type`.
  const imports = documentedNames().map(([entryPoint, { values, types }]): [string, string] => [
    `names-${entryFile(entryPoint).replace(".d.ts", ".ts")}`,
    `import { ${[...values.map(importedName), ...types.map((name) => `type ${name}`)].join(", ")} } from "${entryPoint}";`,
  ]);
  expect(examples.length).toBeGreaterThan(25);
  await expectToTypeCheck(Object.fromEntries([...examples, ...imports]));
});

test("documented types keep their members, and functions their number of parameters", async () => {
  cpSync(unpack(LAST_RELEASE, "types.tar.gz"), join(directory, "released"), { recursive: true });
  const generic = genericNames(join(directory, "released"));
  const lines = documentedNames().flatMap(([entryPoint, { values, types }], entry) => {
    const file = entryFile(entryPoint).replace(".d.ts", ".ts");
    const compare = (prefix: string, name: string): string =>
      `nothing<Lost<${prefix}old${entry}.${name}, ${prefix}new${entry}.${name}, "${entryPoint} ${name}">>();`;
    return [
      `import type * as old${entry} from "./released/${file}";`,
      `import type * as new${entry} from "./today/${file}";`,
      ...values.map((name) => compare("typeof ", name)),
      ...types.filter((name) => !generic.has(name)).map((name) => compare("", name)),
    ];
  });
  expect(lines.length).toBeGreaterThan(400);
  await expectToTypeCheck({ "comparison.ts": COMPARISON + lines.join("\n") });
});
