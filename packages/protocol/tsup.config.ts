import { defineConfig } from "tsup";

export default defineConfig({
  // One module for each source: a bundler drops the definitions of requests only as whole files, and a page that has only
  // documents needs none of them.
  entry: ["./src/**/*.ts", "!**/*.test.ts"],
  format: ["esm"],
  onSuccess: "node ../../tools/bundling/declarations.ts",
  sourcemap: true,
  clean: true,
  target: "node22",
});
