import { defineConfig } from "tsup";

// Only the types: `tools/bundling` builds the code.
export default defineConfig({ entry: { index: "src/index.ts" }, format: ["esm"], dts: { only: true } });
