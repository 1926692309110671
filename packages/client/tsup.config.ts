import { defineConfig } from "tsup";

export default defineConfig({
  entry: {
    "system/internal": "src/system/internal.ts",
    index: "src/index.ts",
    "libp2p/index": "src/libp2p/index.ts",
    "libp2p/browser": "src/libp2p/browser.ts",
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
