import { SILENT_LOGGER } from "@aspenjs/runtime";
import { createVirtualClock } from "@aspenjs/runtime/deterministic";
import { blobCid } from "@aspenjs/blobs";
import { createMemoryBlobStore } from "@aspenjs/blobs/memory";
import { expect, test, vi } from "vitest";
import { limits } from "../../limits.ts";
import { BackgroundFaults } from "../../tasks/background-faults.ts";
import { ProvidedBlobs } from "./provided-blobs.ts";

test("KV4: complete blobs are provided a few at a time, and withdrawn when they are gone", async () => {
  const clock = createVirtualClock();
  const store = createMemoryBlobStore({ clock, graceMs: 0, references: () => [] });
  const cids: string[] = [];
  for (let size = 1; size <= limits.provisionsPerRound + 5; size += 1) {
    const { hash } = await store.add(new Uint8Array(size));
    cids.push(blobCid({ hash, format: "raw" }));
  }
  const provided = new Set<string>();
  let refusals = 3;
  const content = {
    provide: async (cid: string) => {
      refusals -= 1;
      if (refusals >= 0) return false;
      provided.add(cid);
      return true;
    },
    withdraw: async (cid: string) => void provided.delete(cid),
    findProviders: async function* () {
      yield { peerId: "other", addresses: [] };
    },
  };
  const faults = new BackgroundFaults(SILENT_LOGGER);
  const blobs = new ProvidedBlobs({ store, content, clock, faults });
  blobs.start();
  const passRounds = (count: number) =>
    clock.settle(new Promise<void>((resolve) => void clock.setTimer(count * limits.provisionPeriodMs + 1, resolve)));
  await passRounds(1);
  expect(provided.size).toBe(limits.provisionsPerRound - 3);
  await passRounds(4);
  expect([...provided].toSorted()).toEqual(cids.toSorted());
  await store.collectGarbage();
  vi.spyOn(store, "status").mockImplementationOnce(() => {
    throw Object.assign(new Error("disk I/O error"), { code: "SQLITE_IOERR_READ" });
  });
  await passRounds(1);
  expect(faults.failing).toHaveLength(1);
  await passRounds(1);
  expect(faults.failing).toEqual([]);
  expect(provided.size).toBe(0);
  await blobs.stop();
});
