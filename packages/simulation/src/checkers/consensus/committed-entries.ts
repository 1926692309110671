import type { LogEntry, LogId, LogIndex, LogWriteBatch, Membership, NodeId } from "@aspenjs/ports";
import { assert } from "@aspenjs/runtime/internal";
import type { ClusterObserver } from "../../observation/cluster-observer.ts";
import { entryDigest, type NodeLogs } from "./node-logs.ts";

interface CommittedEntry extends LogId {
  readonly digest: string;
}

/**
 * Checks that committed entries are final: all nodes apply the same entry at an index, no node removes it from its log,
 * and a quorum has stored it durably when it is first applied.
 */
export class CommittedEntries implements ClusterObserver {
  readonly name = "committed-entries";
  readonly #logs: NodeLogs;
  readonly #committed = new Map<LogIndex, CommittedEntry>();
  last: LogIndex = 0;

  constructor(logs: NodeLogs) {
    this.#logs = logs;
  }

  onApplied(nodeId: NodeId, entry: LogEntry): void {
    const digest = entryDigest(entry);
    const known = this.#committed.get(entry.index);
    if (known !== undefined) {
      assert(known.digest === digest, `node ${nodeId} applies "${digest}", another node applied "${known.digest}"`);
      return;
    }
    this.#committed.set(entry.index, { term: entry.term, index: entry.index, digest });
    this.last = Math.max(this.last, entry.index);
    this.#assertDurable(entry);
  }

  onLogWrite(nodeId: NodeId, { truncateFrom, entries }: LogWriteBatch): void {
    if (truncateFrom !== undefined) this.#assertKept(nodeId, truncateFrom, entries);
  }

  /** Asserts that a log write which truncates committed entries appends the same entries again. */
  #assertKept(nodeId: NodeId, truncateFrom: LogIndex, entries: readonly LogEntry[]): void {
    for (let index = truncateFrom; index <= this.last; index += 1) {
      const committed = this.#committed.get(index);
      if (committed === undefined || !this.#logs.durable(nodeId).holds(committed)) continue;
      if (index <= this.#logs.written(nodeId).floor) continue;
      const replacement = entries.find((entry) => entry.index === index);
      const isKept = replacement !== undefined && entryDigest(replacement) === committed.digest;
      assert(isKept, `node ${nodeId} removes the committed entry ${index}.${committed.term} from its log`);
    }
  }

  #assertDurable(entry: LogId): void {
    const memberships = this.#logs.memberships();
    assert(
      memberships.some((membership) => this.#isHeldByQuorum(membership, entry)),
      `entry ${entry.index}.${entry.term} is applied, but no quorum has it durably`,
    );
  }

  #isHeldByQuorum({ voters, outgoingVoters }: Membership, entry: LogId): boolean {
    if (voters.length === 0) return false;
    return [voters, outgoingVoters].every((half) => {
      const holders = half.filter((nodeId) => this.#logs.durable(nodeId).holds(entry));
      return half.length === 0 || holders.length > half.length / 2;
    });
  }
}
