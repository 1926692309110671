import { defineConfig } from "tsup";

export default defineConfig({
  entry: {
    index: "src/index.ts",
    "default/index": "src/default/index.ts",
    // A program of its own, started by its path.
    "default/examination-process": "src/default/examination/examination-process.ts",
  },
  format: ["esm"],
  onSuccess: "node ../../tools/bundling/declarations.ts",
  sourcemap: true,
  clean: true,
  target: "node22",
});
