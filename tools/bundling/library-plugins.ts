/** Plugins of esbuild that make other people's libraries fit into a bundle. */
import { readFileSync } from "node:fs";
import { isBuiltin } from "node:module";
import { dirname, join } from "node:path";
import type { Plugin } from "esbuild";
import { readManifest } from "../workspace/workspace.ts";

/**
 * Lets CommonJS dependencies require the modules of Node.js from within an ES module. The usual `createRequire` would
 * fail once a user bundles the chunks as CommonJS.
 */
const requiredBuiltins: Plugin = {
  name: "required-builtins",
  setup(context) {
    context.onResolve({ filter: /^[a-z][\w:/]*$/ }, ({ path, kind }) =>
      kind === "require-call" && isBuiltin(path) ? { path, namespace: "builtin" } : undefined,
    );
    context.onLoad({ filter: /./, namespace: "builtin" }, ({ path }) => ({
      contents: `module.exports = process.getBuiltinModule("${path}");`,
    }));
  },
};

/**
 * Reduces `hash-wasm` to BLAKE3, because a bundler drops none of its twenty hash functions. Importing another one fails
 * the build.
 */
const onlyBlake3: Plugin = {
  name: "only-blake3",
  setup(context) {
    context.onLoad({ filter: /hash-wasm.dist.index\.[\w.]+$/ }, () => ({
      contents: `export { createBLAKE3 } from "./blake3.umd.min.js";`,
    }));
  },
};

/** Inlines the name and version that the UPnP library would read from its package.json to tell routers. */
const ssdpWithManifest: Plugin = {
  name: "ssdp-with-manifest",
  setup(context) {
    context.onLoad({ filter: /@achingbrain.ssdp.dist.src.ssdp\.js$/ }, ({ path }) => {
      const { name, version } = readManifest(join(dirname(path), "../.."));
      const original = readFileSync(path, "utf8");
      const reader = "createRequire(import.meta.url)";
      if (!original.includes(reader)) throw new Error(`${path} has changed: check how it reads its manifest`);
      return { contents: original.replace(reader, `() => (${JSON.stringify({ name, version })})`) };
    });
  },
};

export const FOR_LIBRARIES = [requiredBuiltins, onlyBlake3, ssdpWithManifest];
