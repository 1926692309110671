import type { BuildOptions } from "esbuild";
import { ROOT_DIRECTORY, SOURCE_CONDITION } from "../../support/helpers/workspace.ts";

/** Packages that a bundle loads from `node_modules`. A program that needs one has it in its `dependencies`. */
export const INSTALLED_PACKAGES = [
  // These packages look for native code, thread scripts or manifests in their own folders, so they cannot be bundled.
  "@chainsafe/libp2p-quic",
  "better-sqlite3",
  "lmdb",
];

export const BUNDLE_OPTIONS = {
  absWorkingDir: ROOT_DIRECTORY,
  bundle: true,
  platform: "node",
  target: "node26",
  conditions: [SOURCE_CONDITION],
  external: INSTALLED_PACKAGES,
  // Only simulations inject faults, so the build disables the hooks for them.
  define: { "globalThis.aspenFaultPoint": "undefined" },
  // Names stay as they are, so that stacks can be read.
  minifySyntax: true,
  legalComments: "none",
  logLevel: "warning",
  metafile: true,
} as const satisfies BuildOptions;

/**
 * Whitespace is removed because Node.js keeps the text of a module in memory. Lines stay short because Node.js prints
 * the whole line of an uncaught error.
 */
export const COMPACT = { minifyWhitespace: true, lineLimit: 160 } as const;
