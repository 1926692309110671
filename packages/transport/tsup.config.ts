import { defineConfig } from "tsup";

export default defineConfig({
  entry: {
    index: "src/index.ts",
    internal: "src/internal.ts",
    "client/index": "src/client/index.ts",
    "client/browser": "src/client/browser.ts",
    "libp2p/index": "src/libp2p/index.ts",
    "memory/index": "src/memory/index.ts",
    "system/internal": "src/system/internal.ts",
    "testing/index": "src/testing/index.ts",
  },
  format: ["esm"],
  onSuccess: "node ../../tools/bundling/declarations.ts",
  sourcemap: true,
  clean: true,
  target: "node22",
});
