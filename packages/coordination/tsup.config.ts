import { defineConfig } from "tsup";

export default defineConfig({
  entry: {
    index: "src/index.ts",
    internal: "src/internal.ts",
    // Apart from `internal`, or a page would load the inspection of queues at first.
    "client/internal": "src/client/internal.ts",
    "platform/node/queue": "src/platform/node/queue.ts",
    "platform/portable/queue": "src/platform/portable/queue.ts",
    "platform/node/cron": "src/platform/node/cron.ts",
    "platform/portable/cron": "src/platform/portable/cron.ts",
  },
  // The user's runtime or bundler chooses the platform.
  external: [/^#platform\//],
  format: ["esm"],
  onSuccess: "node ../../tools/bundling/declarations.ts",
  sourcemap: true,
  clean: true,
  target: "node22",
});
