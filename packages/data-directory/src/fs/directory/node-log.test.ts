import { mkdtemp, rm, stat } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { logFileNames, openNodeLog } from "./node-log.ts";

const ENTRY_BYTES = 600_000;

test("the log of a node that compacts early takes little more than its live entries", async () => {
  const directory = await mkdtemp(join(tmpdir(), "aspen-node-log-"));
  onTestFinished(() => rm(directory, { recursive: true }));
  const store = await openNodeLog({ directory, logStore: "segments", storeId: "node", compactionBytes: 4 * 1_048_576 });
  for (let index = 1; index <= 8; index += 1) {
    const command = new Uint8Array(ENTRY_BYTES).fill(index);
    await store.append({ entries: [{ term: 1, index, payload: { kind: "command", command } }] });
  }
  await store.purge({ term: 1, index: 7 });
  await store.close();
  const files = await Promise.all((await logFileNames(directory)).map((name) => stat(join(directory, name))));
  expect(files.reduce((sum, { size }) => sum + size, 0)).toBeLessThan(3 * ENTRY_BYTES);
});
