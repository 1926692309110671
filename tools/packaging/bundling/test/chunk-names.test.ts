import { expect, test } from "vitest";
import { chunkNames, withChunkNames } from "../chunk-names.ts";

function output(bytesByInput: Record<string, number>) {
  const inputs = Object.entries(bytesByInput).map(([path, bytesInOutput]) => [path, { bytesInOutput }] as const);
  const bytes = Object.values(bytesByInput).reduce((sum, each) => sum + each, 0);
  return { bytes, inputs: Object.fromEntries(inputs), imports: [], exports: [] };
}

test("a chunk is named after the folder or library with most of its bytes, and no name occurs twice", () => {
  const names = chunkNames({
    "out/aspen.raft.js": output({ "packages/raft/dist/index.js": 1 }),
    "out/chunk-AAAAAAAA.js": output({ "packages/raft/dist/core/vote.js": 5 }),
    "out/chunk-BBBBBBBB.js": output({
      "packages/api/dist/limits.js": 30,
      "packages/raft/dist/core/step.js": 20,
      "packages/raft/dist/core/roles/leader.js": 20,
    }),
    "out/chunk-CCCCCCCC.js": output({ "node_modules/.pnpm/x@1/node_modules/@libp2p/tcp/dist/src/index.js": 9 }),
    "out/sqlite-DDDDDDDD.js": output({ "entry:packages/blobs/dist/sqlite/index.js": 0 }),
  });
  expect(Object.fromEntries(names)).toEqual({
    "aspen.raft": "aspen.raft",
    "chunk-AAAAAAAA": "raft-core-2",
    "chunk-BBBBBBBB": "raft-core",
    "chunk-CCCCCCCC": "libp2p-tcp",
    "sqlite-DDDDDDDD": "sqlite",
  });
});

test("the chunk with most of the main package has its name, and imports follow", () => {
  const outputs = {
    "chunk-AAAAAAAA.js": output({ "packages/kv/src/limits.ts": 30, "packages/client/src/calls/driver.ts": 20 }),
    "chunk-BBBBBBBB.js": output({ "apps/tui/src/screens/keys.ts": 90, "packages/client/src/limits.ts": 1 }),
  };
  const code = 'import"./chunk-AAAAAAAA.js";import("./chunk-BBBBBBBB.js");import"./other.js"';
  expect(withChunkNames(code, chunkNames(outputs, "client"), "cjs")).toBe(
    'import"./client.cjs";import("./tui-screens.cjs");import"./other.js"',
  );
});
