import { defineConfig } from "tsup";

export default defineConfig({
  entry: {
    index: "src/index.ts",
    "sqlite/internal": "src/sqlite/internal.ts",
    "sqlite/index": "src/sqlite/index.ts",
    // These scripts are started by path, so they must stay next to the adapter under these names.
    // Two entries share the code that starts the workers, so it is in a chunk at the root.
    "maintenance-worker": "src/sqlite/maintenance/maintenance-worker.ts",
    "writing-worker": "src/sqlite/maintenance/writing-worker.ts",
    "sqlite/sql-process": "src/sqlite/queries/sql-process.ts",
    "sqlite/sql-watchdog": "src/sqlite/queries/sql-watchdog.ts",
    "memory/index": "src/memory/index.ts",
    "testing/index": "src/testing/index.ts",
  },
  format: ["esm"],
  onSuccess: "node ../../tools/bundling/declarations.ts",
  sourcemap: true,
  clean: true,
  target: "node22",
});
