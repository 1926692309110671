/** An instance of any release, whose argument is the module that exports `open`. It writes and reads keys that expire. */
import { pathToFileURL } from "node:url";
import type * as Embedded from "@aspenjs/embedded";
import { offer } from "../../src/instance-process.ts";

export type ExpiringInstance = typeof functions;

/** A key is there until `earliestMs` at least, and has expired at `latestMs`. Both are wall-clock times. */
export interface Written {
  readonly key: string;
  readonly earliestMs: number;
  readonly latestMs: number;
}

const { open } = (await import(pathToFileURL(process.argv[2] ?? "").href)) as typeof Embedded;
let aspen: Awaited<ReturnType<typeof open>>;

const functions = {
  open: async (options: Embedded.OpenOptions) => void (aspen = await open(options)),
  /** Writes keys whose times to live are spread evenly from `fromMs` to `toMs`. */
  async write(prefix: string, count: number, fromMs: number, toMs: number): Promise<Written[]> {
    const written: Written[] = [];
    let next = 0;
    const writeNext = async (): Promise<void> => {
      for (let at = next++; at < count; at = next++) {
        const [key, ttlMs, startMs] = [prefix + at, Math.round(fromMs + ((toMs - fromMs) * at) / count), Date.now()];
        await aspen.put(key, "1", { ttlMs });
        written.push({ key, earliestMs: startMs + ttlMs, latestMs: Date.now() + 1 + ttlMs });
      }
    };
    await Promise.all(Array.from({ length: 64 }, writeNext));
    return written;
  },
  /** Reads the keys with a scan, and returns them with the times at which it began and ended. */
  async look(prefix: string) {
    const startMs = Date.now();
    const keys = (await aspen.scan(prefix)).map(({ key }) => key);
    return { keys, startMs, endMs: Date.now() };
  },
  /** Returns the deleted keys since the first revision, once there are this many. */
  async deletions(count: number): Promise<string[]> {
    const keys: string[] = [];
    for await (const { kind, key } of await aspen.watch("", { fromRevision: 1 })) {
      if (kind === "delete" && keys.push(key) === count) break;
    }
    return keys;
  },
  /** Takes the leadership. @returns whether this instance leads three voters */
  async lead(): Promise<boolean> {
    const { leader, membership } = await aspen.cluster.currentState();
    if (membership.voters.length === 3 && leader !== aspen.nodeId) await aspen.cluster.transferLeadership(aspen.nodeId);
    return membership.voters.length === 3 && leader === aspen.nodeId;
  },
  close: () => aspen.close(),
};
offer(functions);
