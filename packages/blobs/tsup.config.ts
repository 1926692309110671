import { defineConfig } from "tsup";

export default defineConfig({
  entry: {
    index: "src/index.ts",
    internal: "src/internal.ts",
    "fs/index": "src/fs/index.ts",
    "fs/internal": "src/fs/internal.ts",
    // Started by path, so it must stay next to the adapter, which is in a chunk at the root.
    "store-worker": "src/fs/workers/store-worker.ts",
    // A chunk of its own, so that a page without tickets of blobs drops their codec.
    "blob-ticket": "./src/transfer/blob-ticket.ts",
    "memory/index": "src/memory/index.ts",
    "testing/index": "src/testing/index.ts",
  },
  format: ["esm"],
  onSuccess: "node ../../tools/bundling/declarations.ts",
  sourcemap: true,
  clean: true,
  target: "node22",
});
