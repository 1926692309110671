import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import { SeededRandom } from "@aspenjs/runtime/deterministic";
import { expect } from "vitest";
import { createMemoryDocument } from "../src/memory/create-memory-document.ts";
import { synchronize } from "../src/reconciliation/reconciliation.ts";
import { openDocument } from "../src/sqlite/open-document.ts";

const WRITER = fileURLToPath(new URL("./programs/write-document.ts", import.meta.url));
const WRITES_MAX = 200;
/** The writer deletes these again. */
const DELETED_EVERY = 32;
const KEYS_OF_WRITER = 100_000;

/** Kills a writer at random instants, and compares what the next program finds with what was acknowledged. */
export async function killWriters(seed: number, killCount: number): Promise<void> {
  const random = new SeededRandom(seed);
  const directory = await mkdtemp(join(tmpdir(), "aspen-docs-kill-"));
  const path = join(directory, "document.sqlite");
  try {
    for (let kill = 0; kill < killCount; kill += 1) {
      const start = kill * KEYS_OF_WRITER;
      const last = await lastBeforeKill(path, start, start + 1 + 4 * random.below(WRITES_MAX));
      const document = await openDocument({ path });
      for (let number = start; number <= last; number += 1) {
        const isThere = document.get(`key/${number}`) !== undefined;
        expect(isThere, `seed ${seed}: key ${number}, ${last} were acknowledged`).toBe(number % DELETED_EVERY !== 0);
      }
      // Equal fingerprints mean that those on the disk belong to the entries there.
      const copy = createMemoryDocument({ ticket: document.createTicket() });
      await synchronize(copy, document);
      expect(copy.fingerprint).toBe(document.fingerprint);
      await document.close();
    }
  } finally {
    await rm(directory, { recursive: true, maxRetries: 5 });
  }
}

async function lastBeforeKill(path: string, start: number, killAt: number): Promise<number> {
  const writer = spawn(process.execPath, [...process.execArgv, WRITER, path, String(start)], {
    stdio: ["ignore", "pipe", "inherit"],
  });
  const closed = once(writer, "close");
  let last = start - 1;
  for await (const line of createInterface({ input: writer.stdout })) {
    last = Number(line);
    if (last >= killAt) writer.kill("SIGKILL");
  }
  await closed;
  return last;
}
