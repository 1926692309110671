import { isDeepStrictEqual } from "node:util";
import { SYSTEM_KEY_PREFIX, type LogEntry, type LogIndex, type LogRecord, type NodeId } from "@aspenjs/api";
import { assert } from "@aspenjs/runtime/internal";
import { decodeLogCommand } from "@aspenjs/protocol/internal";
import type { ClusterObserver } from "../../observation/cluster-observer.ts";
import type { LogDelivery } from "../../observation/client-events.ts";

/**
 * A log subscription delivers every committed entry once, in order and as it was applied, even when nodes die and the
 * client continues at another one. It leaves out only the entries that the nodes write for themselves.
 */
export class LogOrder implements ClusterObserver {
  readonly name = "log-order";
  readonly #committed = new Map<LogIndex, LogEntry>();
  /** Deliveries of entries that no node has reported as applied yet. */
  #unchecked: LogDelivery[] = [];
  deliveredCount = 0;
  laggedCount = 0;

  onApplied(_nodeId: NodeId, entry: LogEntry): void {
    if (!this.#committed.has(entry.index)) this.#committed.set(entry.index, entry);
  }

  /** A node may deliver an entry and die before it reports here that it has applied it. */
  onLogDelivery(delivery: LogDelivery): void {
    const { follower, nextIndex, records, throughIndex } = delivery;
    const indices = records.map(({ index }) => index);
    const bounds = [nextIndex - 1, ...indices];
    assert(
      indices.every((index, position) => index > (bounds[position] ?? index)),
      `${follower} received entries ${indices.join(" ")}, but ${nextIndex} comes next`,
    );
    const end = Math.max(...bounds);
    assert(throughIndex >= end, `${follower} received entries up to ${end}, labelled as ${throughIndex}`);
    this.#unchecked.push(delivery);
    this.#checkPending();
  }

  onLogLagged(): void {
    this.laggedCount += 1;
  }

  #checkPending(): void {
    this.#unchecked = this.#unchecked.filter((delivery) => !this.#check(delivery));
  }

  /** At the end of the run. */
  assertAllChecked(): void {
    this.#checkPending();
    const [unknown] = this.#unchecked;
    const index = unknown?.throughIndex;
    assert(unknown === undefined, `${unknown?.follower} received entry ${index}, which was never applied`);
  }

  /** @returns false if an entry is not known yet */
  #check({ follower, nextIndex, records, throughIndex }: LogDelivery): boolean {
    const delivered = new Set(records.map(({ index }) => index));
    for (let index = nextIndex; index <= throughIndex; index += 1) {
      const entry = this.#committed.get(index);
      if (entry === undefined) return false;
      assert(delivered.has(index) || isHidden(entry), `${follower} did not receive entry ${index}`);
    }
    for (const record of records) {
      const entry = this.#committed.get(record.index);
      const isSame = entry !== undefined && isDeepStrictEqual(record, expectedRecord(entry));
      assert(isSame, `${follower} received another entry ${record.index}.${record.term} than was applied`);
    }
    this.deliveredCount += records.length;
    return true;
  }
}

function isHidden({ payload }: LogEntry): boolean {
  if (payload.kind !== "command") return false;
  const { action } = decodeLogCommand(payload.command);
  return action.kind === "raiseWriteLevel" || ("key" in action && action.key.startsWith(SYSTEM_KEY_PREFIX));
}

function expectedRecord({ index, term, payload }: LogEntry): LogRecord {
  if (payload.kind !== "command") return { index, term, ...payload };
  const { logTimeMs, session, action } = decodeLogCommand(payload.command);
  const head = { index, term, kind: "command", logTimeMs, action, isPartial: false } as const;
  if (session === undefined) return head;
  return { ...head, write: { sessionId: session.sessionId, sequence: session.sequence } };
}
