import { AspenError, SILENT_LOGGER } from "@aspenjs/runtime";
import { expect, test } from "vitest";
import { OwnSpace } from "./own-space.ts";
import { SpaceLedger } from "./space-ledger.ts";

const MIB = 1_048_576;

test("the quota still holds when the catalog of blobs cannot be read", async () => {
  let list = () => [{ hash: "a", byteLength: 10 * MIB, isComplete: true }];
  const ledger = new SpaceLedger({ state: { last: { index: 0 } } });
  const sizes = { walBytes: 0, snapshotBytes: 0, incomingBytes: 0, documentBytes: 0 };
  const space = new OwnSpace({
    measureDisk: async () => ({ totalBytes: 10_000 * MIB, availableBytes: 9_000 * MIB, ...sizes }),
    stateMachine: { appliedState: { lastApplied: { index: 0 } } },
    blobStore: { list: () => list() },
    config: { quotaBytes: 500 * MIB },
    ledger,
    measureDocuments: async () => undefined,
    clock: { nowMs: () => 0 },
    logger: SILENT_LOGGER,
  });
  await space.refresh();
  list = () => {
    throw new AspenError("corrupt", "the catalog is damaged");
  };
  ledger.fileBytes += 5 * MIB;
  await space.refresh();
  expect(space.reading?.space.quota).toMatchObject({ usedBytes: 15 * MIB });
});
