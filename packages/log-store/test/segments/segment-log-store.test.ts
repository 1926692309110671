import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { LogStore } from "@aspenjs/ports";
import { describe, test } from "vitest";
import { openSegmentLogStore } from "../../src/segments/index.ts";
import { logStoreCases, type LogStoreSubject } from "../../src/testing/index.ts";
import { STORE_ID, storeOf } from "../temporary-log.ts";

/** Small, so that the cases write many of them. */
const SEGMENT_BYTES = 65_536;

class SegmentSubject implements LogStoreSubject {
  #directory = "";
  #store: LogStore | undefined;

  async open(): Promise<LogStore> {
    await this.dispose();
    this.#directory = await mkdtemp(join(tmpdir(), "aspen-log-"));
    return this.reopen();
  }

  async reopen(): Promise<LogStore> {
    await this.#store?.close();
    const options = { directory: this.#directory, storeId: STORE_ID, segmentBytes: SEGMENT_BYTES };
    this.#store = storeOf(await openSegmentLogStore(options));
    return this.#store;
  }

  async dispose(): Promise<void> {
    await this.#store?.close();
    if (this.#directory !== "") await rm(this.#directory, { recursive: true, maxRetries: 5 });
    this.#directory = "";
  }
}

describe("segment log store", () => {
  for (const { name, run } of logStoreCases) {
    test(name, async () => {
      const subject = new SegmentSubject();
      try {
        await run(subject);
      } finally {
        await subject.dispose();
      }
    });
  }
});
