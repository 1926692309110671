import { defineConfig } from "tsup";

export default defineConfig({
  entry: {
    index: "src/index.ts",
    internal: "src/internal.ts",
    "sqlite/index": "src/sqlite/index.ts",
    "testing/index": "src/testing/index.ts",
    "yjs/internal": "src/yjs/internal.ts",
  },
  format: ["esm"],
  onSuccess: "node ../../tools/bundling/declarations.ts",
  sourcemap: true,
  clean: true,
  target: "node22",
});
