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
    "assertions/index": "src/assertions/index.ts",
    "crypto/index": "src/crypto/index.ts",
    "platform/node/assertions": "src/platform/node/assertions.ts",
    "platform/node/bytes": "src/platform/node/bytes.ts",
    "platform/node/crypto": "src/platform/node/crypto.ts",
    "platform/node/time": "src/platform/node/time.ts",
    "platform/portable/assertions": "src/platform/portable/assertions.ts",
    "platform/portable/bytes": "src/platform/portable/bytes.ts",
    "platform/portable/crypto": "src/platform/portable/crypto.ts",
    "platform/portable/noise": "src/platform/portable/noise.ts",
    "platform/portable/time": "src/platform/portable/time.ts",
  },
  // The user's runtime or bundler chooses the platform. The build contains what it uses of noble.
  external: [/^#platform\//],
  format: ["esm"],
  onSuccess: "node ../../tools/bundling/declarations.ts",
  sourcemap: true,
  clean: true,
  target: "node22",
});
