/** Plugins of esbuild that make other people's libraries fit into a bundle. */
import { isBuiltin } from "node:module";
import { dirname, join } from "node:path";
import type { Plugin } from "esbuild";
import { readManifest } from "../../support/helpers/workspace.ts";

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

/**
 * The UPnP library reads its name and version from its package.json, which a bundle lacks. So it gets a `createRequire`
 * that returns these two, and that fails if the library asks for anything else.
 */
const ssdpWithManifest: Plugin = {
  name: "ssdp-with-manifest",
  setup(context) {
    context.onResolve({ filter: /^node:module$/ }, ({ importer }) =>
      /@achingbrain.ssdp.dist.src.ssdp\.js$/.test(importer)
        ? { path: "manifest", namespace: "ssdp", pluginData: join(dirname(importer), "../..") }
        : undefined,
    );
    context.onLoad({ filter: /./, namespace: "ssdp" }, ({ pluginData }) => {
      const { name, version } = readManifest(String(pluginData));
      return {
        contents: `export const createRequire = () => (path) => {
          if (path !== "../../package.json") throw new Error("the bundle of the UPnP library lacks " + path);
          return ${JSON.stringify({ name, version })};
        };`,
      };
    });
  },
};

/**
 * Leaves out the transports of pino, which start threads from files in its folder. `aspen-node` gives pino a stream, and
 * uses no transport.
 */
const pinoWithoutTransports: Plugin = {
  name: "pino-without-transports",
  setup(context) {
    context.onLoad({ filter: /node_modules.pino.lib.transport\.js$/ }, () => ({
      contents: `module.exports = () => { throw new Error("the bundle of pino lacks its transports"); };`,
    }));
  },
};

export const FOR_LIBRARIES = [requiredBuiltins, onlyBlake3, ssdpWithManifest, pinoWithoutTransports];
