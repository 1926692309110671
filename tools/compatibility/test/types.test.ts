import { globSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { runCommand } from "../../workspace/run-command.ts";
import { ROOT_DIRECTORY } from "../../workspace/workspace.ts";
import { entryFile, writeDeclarations } from "./declarations.ts";
import { releasedEntries, scratchDirectory, unpack } from "./releases.ts";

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

test("release 0.2.0: types keep their members, and functions their number of parameters", async () => {
  const directory = unpack("0.2.0", "types.tar.gz");
  const generic = genericNames(directory);
  await writeDeclarations(ROOT_DIRECTORY, scratchDirectory(), join(directory, "today"));
  const lines = releasedEntries("0.2.0").flatMap(([entryPoint, { values, types }], entry) => {
    const file = entryFile(entryPoint).replace(".d.ts", ".ts");
    const compare = (prefix: string, name: string): string =>
      `nothing<Lost<${prefix}old${entry}.${name}, ${prefix}new${entry}.${name}, "${entryPoint} ${name}">>();`;
    return [
      `import type * as old${entry} from "./${file}";`,
      `import type * as new${entry} from "./today/${file}";`,
      ...values.map((name) => compare("typeof ", name)),
      ...types.filter((name) => !generic.has(name)).map((name) => compare("", name)),
    ];
  });
  writeFileSync(join(directory, "comparison.ts"), COMPARISON + lines.join("\n"));
  // Declarations name types of libp2p and Yjs.
  symlinkSync(join(ROOT_DIRECTORY, "node_modules/.pnpm/node_modules"), join(directory, "node_modules"), "junction");
  writeFileSync(join(directory, "package.json"), JSON.stringify({ type: "module" }));
  const compilerOptions = { noUnusedLocals: false, noUnusedParameters: false, noErrorTruncation: true };
  const config = {
    extends: join(ROOT_DIRECTORY, "tsconfig.base.json"),
    compilerOptions: { ...compilerOptions, typeRoots: [join(ROOT_DIRECTORY, "node_modules/@types")] },
    files: ["comparison.ts"],
  };
  writeFileSync(join(directory, "tsconfig.json"), JSON.stringify(config));
  expect(lines.length).toBeGreaterThan(1_000);
  const { output, exitCode } = await runCommand("tsc", ["-p", directory, "--pretty", "false"]);
  expect({ output, exitCode }).toEqual({ output: "", exitCode: 0 });
});
