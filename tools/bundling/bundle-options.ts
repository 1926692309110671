import type { BuildOptions } from "esbuild";
import { ROOT_DIRECTORY, SOURCE_CONDITION } from "../workspace/workspace.ts";

/** Packages that a bundle loads from `node_modules`. A program that needs one has it in its `dependencies`. */
export const INSTALLED_PACKAGES = [
  // They find native code, scripts of threads or manifests in their own folders.
  "@chainsafe/libp2p-quic",
  "better-sqlite3",
  "lmdb",
  "pino",
];

export const BUNDLE_OPTIONS = {
  absWorkingDir: ROOT_DIRECTORY,
  bundle: true,
  platform: "node",
  target: "node22.18",
  conditions: [SOURCE_CONDITION],
  external: INSTALLED_PACKAGES,
  // Fault points are for simulations.
  define: { "globalThis.aspenFaultPoint": "undefined" },
  // Names stay as they are, so that stacks can be read.
  minifySyntax: true,
  legalComments: "none",
  logLevel: "warning",
  metafile: true,
} as const satisfies BuildOptions;

/** Node.js keeps the text of a module in memory, and prints the line of an uncaught error. */
export const COMPACT = { minifyWhitespace: true, lineLimit: 160 } as const;
