import { createRequire } from "node:module";
import { AspenError } from "@aspenjs/api";
import { isPresent, provideScripts } from "@aspenjs/runtime/internal/fs";
import { fileURLToPath } from "node:url";

/**
 * Makes a node work inside the bundle of a program, where the scripts of its threads and processes are not files. It does
 * nothing outside of a bundle. Call it before the node is imported.
 */
export async function prepareBundle(): Promise<void> {
  // A CommonJS bundle has no `import.meta`.
  const { url } = import.meta as Partial<ImportMeta>;
  if (url !== undefined) {
    // Next.js would copy a file that `new URL` names into its bundle, without the scripts.
    const neighbor = url.replace(/[^/]*$/, `bundled-scripts.${url.endsWith(".ts") ? "ts" : "js"}`);
    if (await isPresent(fileURLToPath(neighbor))) return;
    // The CommonJS dependencies of libp2p load modules of Node.js. In an ES module, esbuild leaves that to a global.
    if (!("require" in globalThis)) Object.assign(globalThis, { require: createRequire(url) });
  }
  const { BUNDLED_SCRIPTS } = await import("./bundled-scripts.ts");
  if (Object.keys(BUNDLED_SCRIPTS).length === 0) {
    throw new AspenError("unsupported", "this bundle was made from the sources of Aspen; bundle the installed package");
  }
  provideScripts(BUNDLED_SCRIPTS, url ?? __filename);
}
