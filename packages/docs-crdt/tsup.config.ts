import { defineConfig } from "tsup";

export default defineConfig({
  entry: {
    index: "src/index.ts",
    internal: "src/internal.ts",
    "indexeddb/index": "src/indexeddb/index.ts",
    "libp2p/index": "src/libp2p/index.ts",
    "memory/index": "src/memory/index.ts",
    "sqlite/index": "src/sqlite/index.ts",
    "sqlite/internal": "src/sqlite/internal.ts",
    "testing/index": "src/testing/index.ts",
    "yjs/index": "src/yjs/index.ts",
  },
  format: ["esm"],
  onSuccess: "node ../../tools/bundling/declarations.ts",
  sourcemap: true,
  clean: true,
  target: "node22",
});
