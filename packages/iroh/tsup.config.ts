import { defineConfig } from "tsup";

export default defineConfig({
  entry: { index: "src/index.ts", "iroh-process": "src/system/process/iroh-process.ts" },
  format: ["esm"],
  onSuccess: "node ../../tools/bundling/declarations.ts",
  sourcemap: true,
  clean: true,
  target: "node22",
});
