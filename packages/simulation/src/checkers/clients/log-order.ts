import { isDeepStrictEqual } from "node:util";
import type { LogAction, LogRecord } from "@aspenjs/kv";
import { SYSTEM_KEY_PREFIX } from "@aspenjs/kv/internal";
import type { LogEntry, LogIndex, NodeId } from "@aspenjs/ports";
import { assert } from "@aspenjs/runtime/internal";
import { commandsOfEntry, decodeLogCommand } from "@aspenjs/protocol/internal";
import type { ClusterObserver } from "../../observation/cluster-observer.ts";
import type { LogDelivery } from "../../observation/client-events.ts";

/**
 * Checks that a log subscription delivers every committed entry once, in order and as it was applied, even when nodes
 * die and the client continues at another node. Only the entries that the nodes write for themselves may be left out. A
 * batch of writes arrives as one record per write.
 */
export class LogOrder implements ClusterObserver {
  readonly name = "log-order";
  readonly #committed = new Map<LogIndex, LogEntry>();
  /** Deliveries of entries that no node has reported as applied yet. */
  #unchecked: LogDelivery[] = [];
  deliveredCount = 0;
  /** The number of batches that were delivered write by write. */
  splitCount = 0;
  laggedCount = 0;

  onApplied(_nodeId: NodeId, entry: LogEntry): void {
    if (!this.#committed.has(entry.index)) this.#committed.set(entry.index, entry);
  }

  /**
   * Checks the order at once, but the contents only when the entries are known, because a node may deliver an entry and
   * die before it reports to this checker that it has applied it.
   */
  onLogDelivery(delivery: LogDelivery): void {
    const { follower, nextIndex, records, throughIndex } = delivery;
    const indices = records.map(({ index }) => index);
    const bounds = [nextIndex - 1, ...indices];
    assert(
      indices.every((index, position) => index >= (bounds[position] ?? index) + (position === 0 ? 1 : 0)),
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

  /** Asserts, at the end of the run, that no subscriber has received an entry which was never applied. */
  assertAllChecked(): void {
    this.#checkPending();
    const [unknown] = this.#unchecked;
    const index = unknown?.throughIndex;
    assert(unknown === undefined, `${unknown?.follower} received entry ${index}, which was never applied`);
  }

  /** Compares a delivery with the committed entries. Returns `false`, to be tried later, if one is not known yet. */
  #check({ follower, nextIndex, records, throughIndex }: LogDelivery): boolean {
    const entries: LogEntry[] = [];
    for (let index = nextIndex; index <= throughIndex; index += 1) {
      const entry = this.#committed.get(index);
      if (entry === undefined) return false;
      entries.push(entry);
    }
    const delivered = Map.groupBy(records, ({ index }) => index);
    for (const entry of entries) {
      const [actual, expected] = [delivered.get(entry.index), expectedRecords(entry)];
      if (actual === undefined) {
        assert(expected.every(isHidden), `${follower} did not receive entry ${entry.index}`);
        continue;
      }
      const isSame = isDeepStrictEqual(actual, expected);
      assert(isSame, `${follower} received another entry ${entry.index}.${actual[0]?.term} than was applied`);
      if (expected.length > 1) this.splitCount += 1;
    }
    this.deliveredCount += delivered.size;
    return true;
  }
}

function isHidden(record: LogRecord): boolean {
  if (record.kind !== "command") return false;
  const { action } = record;
  return action.kind === "raiseWriteLevel" || ("key" in action && action.key.startsWith(SYSTEM_KEY_PREFIX));
}

function expectedRecords({ index, term, payload }: LogEntry): readonly LogRecord[] {
  if (payload.kind !== "command") return [{ index, term, ...payload }];
  return commandsOfEntry(payload.command).map((command) => {
    const { logTimeMs, session, action } = decodeLogCommand(command);
    const head = { index, term, kind: "command", logTimeMs, action: shownAction(action), isPartial: false } as const;
    if (session === undefined) return head;
    return { ...head, write: { sessionId: session.sessionId, sequence: session.sequence } };
  });
}

/** Subscribers see a get of a time to live as a plain get. The workload sends it only as a step of `success`. */
function shownAction(action: LogAction): LogAction {
  if (action.kind !== "transaction") return action;
  return {
    ...action,
    success: action.success.map((step) => (step.kind === "get" ? { kind: "get", key: step.key } : step)),
  };
}
