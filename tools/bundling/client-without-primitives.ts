import { sep } from "node:path";
import type { Plugin } from "esbuild";

/**
 * Leaves locks, queues and the other coordination primitives out of the bundled client, because every start would load
 * them. The commands that need them call `coordinate` themselves, and a node's thread never hands its client to a
 * user's program.
 */
export const clientWithoutPrimitives: Plugin = {
  name: "client-without-primitives",
  setup(context) {
    context.onResolve({ filter: /^@aspenjs\/coordination(\/|$)/ }, ({ importer }) =>
      importer.includes(`${sep}packages${sep}client${sep}`) ? { path: "none", namespace: "no-primitives" } : undefined,
    );
    context.onLoad({ filter: /./, namespace: "no-primitives" }, () => ({
      contents: "export const clientPrimitives = () => ({});",
    }));
  },
};
