import type {
  LogEntry,
  LogId,
  LogIndex,
  LogWriteBatch,
  Membership,
  NodeId,
  StoredMembership,
  Term,
} from "@aspenjs/ports";
import { assert } from "@aspenjs/runtime/internal";
import type { ClusterObserver, NodeStart } from "../../observation/cluster-observer.ts";
import { latin1 } from "../latin1.ts";

/** The entry ids in the log of one node. A snapshot covers everything up to `floor`. */
export class LogCopy {
  readonly #terms = new Map<LogIndex, Term>();
  floor: LogIndex = 0;
  last: LogIndex = 0;

  /** Whether the log or its snapshot contains this entry. */
  holds({ index, term }: LogId): boolean {
    return index <= this.floor || (index <= this.last && this.#terms.get(index) === term);
  }

  write({ truncateFrom, entries }: LogWriteBatch): void {
    if (truncateFrom !== undefined) this.last = Math.min(this.last, truncateFrom - 1);
    for (const { index, term } of entries) {
      this.#terms.set(index, term);
      this.last = index;
    }
  }

  reset(to: LogId): void {
    this.#terms.clear();
    this.floor = to.index;
    this.last = to.index;
  }

  restore(start: NodeStart): void {
    this.#terms.clear();
    this.floor = Math.max(start.purged.index, start.applied.index);
    this.last = start.last.index;
    for (const { index, term } of start.entries) this.#terms.set(index, term);
  }
}

interface NodeLog {
  /** The log with everything that was passed to the log store, whether it has been synced or not. */
  readonly written: LogCopy;
  /** The part of the log that is certain to survive a power cut. Unsynced entries may survive too. */
  readonly durable: LogCopy;
  /** The last two effective memberships of this node, the latest first. */
  memberships: readonly StoredMembership[];
}

/** Tracks the logs of all nodes, for checkers that compare several logs. It checks nothing itself. */
export class NodeLogs implements ClusterObserver {
  readonly name = "node-logs";
  readonly #nodes = new Map<NodeId, NodeLog>();
  /** The index of the latest applied membership. */
  #committed: LogIndex = 0;

  written(nodeId: NodeId): LogCopy {
    return this.#node(nodeId).written;
  }

  durable(nodeId: NodeId): LogCopy {
    return this.#node(nodeId).durable;
  }

  /**
   * The memberships that a node may commit entries with now. Memberships before the latest committed one are left out:
   * only nodes that were removed still have them.
   */
  memberships(): readonly Membership[] {
    const known = [...this.#nodes.values()].flatMap(({ memberships }) => memberships);
    return known.filter(({ logId }) => logId.index >= this.#committed).map(({ membership }) => membership);
  }

  onStarted(nodeId: NodeId, start: NodeStart): void {
    const node = this.#node(nodeId);
    node.written.restore(start);
    node.durable.restore(start);
  }

  onLogWrite(nodeId: NodeId, batch: LogWriteBatch): void {
    this.#node(nodeId).written.write(batch);
  }

  onLogDurable(nodeId: NodeId, batch: LogWriteBatch): void {
    this.#node(nodeId).durable.write(batch);
  }

  onLogReset(nodeId: NodeId, to: LogId): void {
    const node = this.#node(nodeId);
    node.written.reset(to);
    node.durable.reset(to);
  }

  onApplied(_nodeId: NodeId, { index, payload }: LogEntry): void {
    if (payload.kind === "membership") this.#committed = Math.max(this.#committed, index);
  }

  onLost(nodeId: NodeId): void {
    this.#node(nodeId).memberships = [];
  }

  onMembership(nodeId: NodeId, stored: StoredMembership): void {
    const node = this.#node(nodeId);
    node.memberships = [stored, ...node.memberships.slice(0, 1)];
  }

  #node(nodeId: NodeId): NodeLog {
    const known = this.#nodes.get(nodeId);
    if (known !== undefined) return known;
    const node: NodeLog = { written: new LogCopy(), durable: new LogCopy(), memberships: [] };
    this.#nodes.set(nodeId, node);
    return node;
  }
}

/** Returns a text that is equal for two log entries only if the entries are equal. */
export function entryDigest({ term, index, payload }: LogEntry): string {
  assert(index > 0, "indexes start at one");
  switch (payload.kind) {
    case "blank":
      return `${index}.${term} blank`;
    case "command":
      return `${index}.${term} ${latin1(payload.command)}`;
    case "membership":
      return `${index}.${term} ${JSON.stringify(payload.membership)}`;
  }
}
