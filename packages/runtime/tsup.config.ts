import { defineConfig } from "tsup";

export default defineConfig({
  entry: {
    index: "src/index.ts",
    internal: "src/internal.ts",
    "fs/internal": "src/fs/internal.ts",
    "deterministic/index": "src/deterministic/index.ts",
    "fs/index": "src/fs/index.ts",
    "fs/locks/index": "src/fs/locks/index.ts",
    "node-version": "src/node-version.ts",
    "fs/output/index": "src/fs/output/index.ts",
    "system/index": "src/system/index.ts",
  },
  format: ["esm"],
  onSuccess: "node ../../tools/bundling/declarations.ts",
  sourcemap: true,
  clean: true,
  target: "node22",
});
