import { defineConfig } from "tsup";

export default defineConfig({
  entry: {
    index: "src/index.ts",
    "fs/internal": "src/fs/internal.ts",
    internal: "src/internal.ts",
    "fs/index": "src/fs/index.ts",
    // A program of its own, started by its path.
    "fs/examination-process": "src/fs/examination/examination-process.ts",
  },
  format: ["esm"],
  onSuccess: "node ../../tools/bundling/declarations.ts",
  sourcemap: true,
  clean: true,
  target: "node22",
});
