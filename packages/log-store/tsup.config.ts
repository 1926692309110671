import { defineConfig } from "tsup";

export default defineConfig({
  entry: {
    index: "src/index.ts",
    internal: "src/internal.ts",
    "lmdb/index": "src/lmdb/index.ts",
    // A separate program, which the LMDB store finds next to its own module.
    "lmdb/probe": "src/lmdb/audit/probe.ts",
    "memory/index": "src/memory/index.ts",
    "segments/index": "src/segments/index.ts",
    "segments/internal": "src/segments/internal.ts",
    "testing/index": "src/testing/index.ts",
  },
  format: ["esm"],
  onSuccess: "node ../../tools/bundling/declarations.ts",
  sourcemap: true,
  clean: true,
  target: "node22",
  // Fault points are for simulations: nothing of them is published.
  define: { "globalThis.aspenFaultPoint": "undefined" },
  minifySyntax: true,
});
