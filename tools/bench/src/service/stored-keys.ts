import type { AspenClient } from "@aspenjs/client";
import type { ScanRequest } from "@aspenjs/kv";

const DEADLINE_MS = 60_000;

/** Looks at the keys that a node stores under a prefix, including those that have expired, and deletes none of them. */
export class StoredKeys {
  readonly #aspen: AspenClient;
  readonly #request: ScanRequest;

  private constructor(aspen: AspenClient, request: ScanRequest) {
    this.#aspen = aspen;
    this.#request = request;
  }

  /**
   * A node that labels its reads with a log time skips expired keys, unless a scan asks for the log time 0. Any other node
   * shows them to a `stale` scan.
   */
  static async of(aspen: AspenClient, prefix: string): Promise<StoredKeys> {
    const { logTimeMs } = await aspen.store.scan({ range: { kind: "prefix", prefix: "unused/" } });
    const request = { range: { kind: "prefix", prefix }, keysOnly: true, consistency: "stale" } as const;
    return new StoredKeys(aspen, logTimeMs === undefined ? request : { ...request, logTimeMs: 0 });
  }

  async count(): Promise<number> {
    return (await this.#aspen.store.scan({ ...this.#request, limit: 0 }, { deadlineMs: DEADLINE_MS })).count;
  }

  async isEmpty(): Promise<boolean> {
    return (await this.#aspen.store.scan({ ...this.#request, limit: 1 })).count === 0;
  }
}
