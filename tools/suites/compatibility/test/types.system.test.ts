import { cpSync, globSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { runCommand } from "../../../support/helpers/run-command.ts";
import { entryPoints, readWorkspace, ROOT_DIRECTORY } from "../../../support/helpers/workspace.ts";
import { entryFile, writeDeclarations } from "./declarations.ts";
import { releasedEntries, releasedFile, RELEASES, unpack } from "./releases.ts";

/**
 * `Lost` is the union of the paths that a program could use in the old type and not in the new one. Plain assignability
 * would also refuse additions, such as a new kind of finding or a new method of a class.
 */
const COMPARISON = `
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
  : { [Key in keyof Old & string]: Key extends keyof New
        // A listener may get more arguments.
        ? Key extends \`on\${string}\` ? never : Lost<Old[Key] & {}, New[Key] & {}, \`\${Path}.\${Key}\`, [...Depth, 0]> : \`\${Path}.\${Key}\` }[keyof Old & string];
declare function nothing<Paths extends never>(): void;
`;

/** Names of types that cannot be written without arguments. The functions that use them are compared. */
function genericNames(directory: string): ReadonlySet<string> {
  const texts = globSync("**/*.d.ts", { cwd: directory }).map((file) => readFileSync(join(directory, file), "utf8"));
  return new Set(texts.flatMap((text) => text.match(/(?<=\b(?:interface|type) )\w+(?=<)/g) ?? []));
}

const importedName = (name: string): string => (name === "default" ? "default as defaultExport" : name);

/** The client example of 0.1.0 passes bytes as a ticket key. It runs, but that release declared a `KeyObject` too. */
const OLD_MISTAKE = /^ {2}new Uint8Array\(32\),$/m;

/** Has the declarations of each release in a folder, and the current ones in `today`. */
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

test.each(RELEASES)("release %s: its examples type-check, and so does an import of every name", async (release) => {
  const examples = globSync("*.txt", { cwd: releasedFile(release, "examples") }).map((file): [string, string] => [
    `example-${file.replace(".txt", ".ts")}`,
    readFileSync(releasedFile(release, `examples/${file}`), "utf8").replace(OLD_MISTAKE, "// @ts-expect-error\n$&"),
  ]);
  // With `verbatimModuleSyntax`, a value that has become a type cannot be imported without `type`.
  const imports = releasedEntries(release).map(([entryPoint, { values, types }]): [string, string] => [
    `names-${entryFile(entryPoint).replace(".d.ts", ".ts")}`,
    `import { ${[...values.map(importedName), ...types.map((name) => `type ${name}`)].join(", ")} } from "${entryPoint}";`,
  ]);
  // A release lacks the examples that an earlier one has recorded.
  expect(examples.length).toBeGreaterThan(RELEASES.indexOf(release) >= RELEASES.indexOf("0.5.0") ? 0 : 10);
  await expectToTypeCheck(Object.fromEntries([...examples, ...imports]));
});

// The declarations of 0.1.0 are not recorded.
test.each(RELEASES.slice(1))(
  "release %s: types keep their members, and functions their number of parameters",
  async (release) => {
    cpSync(unpack(release, "types.tar.gz"), join(directory, release), { recursive: true });
    const generic = genericNames(join(directory, release));
    const lines = releasedEntries(release).flatMap(([entryPoint, { values, types }], entry) => {
      const file = entryFile(entryPoint).replace(".d.ts", ".ts");
      const compare = (prefix: string, name: string): string =>
        `nothing<Lost<${prefix}old${entry}.${name}, ${prefix}new${entry}.${name}, "${entryPoint} ${name}">>();`;
      return [
        `import type * as old${entry} from "./${release}/${file}";`,
        `import type * as new${entry} from "./today/${file}";`,
        ...values.map((name) => compare("typeof ", name)),
        ...types.filter((name) => !generic.has(name)).map((name) => compare("", name)),
      ];
    });
    expect(lines.length).toBeGreaterThan(1_000);
    await expectToTypeCheck({ "comparison.ts": COMPARISON + lines.join("\n") });
  },
);
