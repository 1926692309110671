import { defineConfig } from "tsup";
import { withBundledScripts } from "../../tools/bundling/bundled-scripts.ts";

export default defineConfig({
  // A node looks for `bundled-scripts.js` next to its code, to know that it is in no bundle.
  entry: {
    index: "src/index.ts",
    browser: "src/browser.ts",
    "node-thread": "src/system/node-thread.ts",
    "bundled-scripts": "src/system/bundled-scripts.ts",
  },
  esbuildPlugins: [withBundledScripts],
  format: ["esm"],
  onSuccess: "node ../../tools/bundling/declarations.ts",
  sourcemap: true,
  clean: true,
  target: "node22",
});
