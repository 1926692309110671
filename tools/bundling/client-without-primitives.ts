import { sep } from "node:path";
import type { Plugin } from "esbuild";

/**
 * As methods of the client, locks and queues would be loaded by every start. The commands for them call `coordinate` themselves,
 * and the thread of a node never hands its client to a program.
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
