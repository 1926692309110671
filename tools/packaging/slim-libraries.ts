/**
 * Two libraries are imported by name at run time, and are far larger than the code that Aspen uses. So `aspen` does not
 * depend on them. It has a bundle of each in `dist/node_modules`, where its own modules find the bundle under the
 * library's name. The single packages depend on the originals.
 */
import { cpSync, globSync, mkdirSync, realpathSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { build } from "esbuild";
import { BUNDLE_OPTIONS } from "./bundling/bundle-options.ts";
import { FOR_LIBRARIES } from "./bundling/library-plugins.ts";
import { licenseTexts } from "./bundling/license-texts.ts";
import { readManifest, ROOT_DIRECTORY } from "../support/helpers/workspace.ts";

const QUIC = "@chainsafe/libp2p-quic";

/** @param dist the folder `dist` of `aspen` */
export async function buildSlimLibraries(dist: string): Promise<void> {
  await Promise.all([buildQuic(dist), buildHashes(dist)]);
}

/**
 * QUIC would bring dozens of packages of libp2p, which are mostly sources and maps. Its native code stays in one package for each
 * platform, which the root lists as `optionalDependencies`.
 */
async function buildQuic(dist: string): Promise<void> {
  const original = originalOf(QUIC, "packages/transport");
  const natives = readManifest(original).optionalDependencies;
  if (!isDeepStrictEqual(natives, readManifest(ROOT_DIRECTORY).optionalDependencies)) {
    throw new Error(`the root's optionalDependencies must be those of ${QUIC}: ${JSON.stringify(natives)}`);
  }
  await bundle(original, join(dist, "node_modules", QUIC));
  // A user's bundle does not find packages in `dist/node_modules`, so the transport also tries `aspen/internal/quic`.
  mkdirSync(join(dist, "exports/internal"), { recursive: true });
  writeFileSync(join(dist, "exports/internal/quic.mjs"), `export * from "${QUIC}";\n`);
}

/** The log store of a web page needs one of the library's twenty hash functions, and the log store's types name its hasher. */
async function buildHashes(dist: string): Promise<void> {
  const original = originalOf("hash-wasm", "packages/log-store");
  const copy = join(dist, "node_modules/hash-wasm");
  await bundle(original, copy, "dist/lib/index.d.ts");
  for (const file of globSync("dist/lib/*.d.ts", { cwd: original })) cpSync(join(original, file), join(copy, file));
}

/** A checkout has a library in the package that depends on it, and npm's clone has it in the root. */
function originalOf(name: string, user: string): string {
  const [found = name] = [user, "."].flatMap((folder) =>
    globSync(`${folder}/node_modules/${name}`, { cwd: ROOT_DIRECTORY }),
  );
  return realpathSync(join(ROOT_DIRECTORY, found));
}

async function bundle(original: string, copy: string, types?: string): Promise<void> {
  const { name = "", version } = readManifest(original);
  const { metafile } = await build({
    ...BUNDLE_OPTIONS,
    stdin: { contents: `export * from "${name}";`, resolveDir: original },
    external: [],
    format: "esm",
    outfile: join(copy, "index.mjs"),
    plugins: FOR_LIBRARIES,
  });
  const manifest = { name, version, main: "index.mjs", types, sideEffects: false };
  writeFileSync(join(copy, "package.json"), JSON.stringify(manifest));
  writeFileSync(join(copy, "THIRD-PARTY-LICENSES.txt"), licenseTexts([metafile]));
}
