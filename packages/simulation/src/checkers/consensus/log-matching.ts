import type { LogEntry, LogId, LogWriteBatch, NodeId } from "@aspenjs/ports";
import { assert } from "@aspenjs/runtime/internal";
import type { ClusterObserver } from "../../observation/cluster-observer.ts";
import { entryDigest } from "./node-logs.ts";

/**
 * Checks that two logs which contain an entry with the same index and term are equal up to it (Raft, figure 3). By
 * induction, it is enough to compare the entry and the term of the entry before it.
 */
export class LogMatching implements ClusterObserver {
  readonly name = "log-matching";
  readonly #known = new Map<string, string>();

  onLogWrite(nodeId: NodeId, { entries }: LogWriteBatch, previous: LogId): void {
    let before = previous;
    for (const entry of entries) {
      this.#compare(nodeId, entry, before);
      before = entry;
    }
  }

  #compare(nodeId: NodeId, entry: LogEntry, before: LogId): void {
    assert(entry.index === before.index + 1, `node ${nodeId} writes entry ${entry.index} after entry ${before.index}`);
    const key = `${entry.index}.${entry.term}`;
    const text = `${entryDigest(entry)} after term ${before.term}`;
    const known = this.#known.get(key) ?? text;
    assert(known === text, `node ${nodeId} writes "${text}", another node wrote "${known}"`);
    this.#known.set(key, text);
  }
}
