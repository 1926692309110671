import { defineConfig } from "tsup";

export default defineConfig({
  entry: {
    index: "src/index.ts",
    "dns/index": "src/dns/index.ts",
    "fs/index": "src/fs/index.ts",
    "libp2p/index": "src/libp2p/index.ts",
    "libp2p/mdns/index": "src/libp2p/mdns/index.ts",
    "mdns/index": "src/mdns/index.ts",
    "memory/index": "src/memory/index.ts",
    "testing/index": "src/testing/index.ts",
  },
  format: ["esm"],
  onSuccess: "node ../../tools/bundling/declarations.ts",
  sourcemap: true,
  clean: true,
  target: "node22",
});
