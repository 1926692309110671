/**
 * Stands in for the image of the example. From Aspen's sources, the start of a replacement would use up most of a
 * hand-over's time on a busy machine, so the program is bundled.
 */
import { mkdirSync, realpathSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { ROOT_DIRECTORY, SOURCE_CONDITION } from "@aspenjs/helpers";
import { build } from "esbuild";
import { withScriptTexts } from "../../../../packaging/bundling/script-text.ts";
import { EXAMPLE } from "./setups.ts";

const NATIVE = ["better-sqlite3", "lmdb", "@chainsafe/libp2p-quic"];

const bundles = new Map<string, Promise<Uint8Array>>();

async function bundleProgram(program: string): Promise<Uint8Array> {
  const { outputFiles } = await build({
    entryPoints: [join(ROOT_DIRECTORY, EXAMPLE, program)],
    alias: { aspen: join(ROOT_DIRECTORY, "packages/embedded/src/index.ts") },
    conditions: [SOURCE_CONDITION],
    plugins: [withScriptTexts],
    external: NATIVE,
    bundle: true,
    format: "esm",
    platform: "node",
    write: false,
  });
  return Buffer.concat(outputFiles.map(({ contents }) => contents));
}

/** @returns the path of the program */
export async function installImage(directory: string, program: string): Promise<string> {
  for (const name of NATIVE) {
    const link = join(directory, "node_modules", name);
    mkdirSync(dirname(link), { recursive: true });
    symlinkSync(realpathSync(join(ROOT_DIRECTORY, "apps/node/node_modules", name)), link);
  }
  const bundle = bundles.get(program) ?? bundleProgram(program);
  bundles.set(program, bundle);
  const path = join(directory, "program.mjs");
  writeFileSync(path, await bundle);
  return path;
}
