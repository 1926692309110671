import type {
  CommandResult,
  KeyChange,
  KeyDeadline,
  KeyValueEntry,
  LogAction,
  RecordedRevision,
  ScanPage,
  ScanQuery,
  StoredLease,
} from "@aspenjs/kv";
import { order } from "./model-compares.ts";
import { ModelState, Refusal, type LogPlace } from "./model-state.ts";

type LeaseWithKeys = StoredLease & { keyCount: number; keys: readonly string[] };

/**
 * The rules of the store in the simplest form. It shares no code with the implementation, and may be slow: each command
 * changes a copy of the state, which replaces the original unless the command is refused. The model has no sessions and
 * no bounds on what a command may change or return. Its entries are as they are encoded: none has both a lease and an
 * expiry.
 */
export class ReferenceModel {
  /** The difference between the keys of each revision and the one before. */
  readonly history: RecordedRevision[] = [];
  #state = new ModelState({ index: 0, logTimeMs: 0 });
  logTimeMs = 0;

  get revision(): number {
    return this.#state.revision;
  }

  get level(): number {
    return this.#state.level;
  }

  apply(action: LogAction, { index, logTimeMs }: LogPlace): CommandResult {
    this.logTimeMs = Math.max(this.logTimeMs, logTimeMs);
    const place = { index, logTimeMs: this.logTimeMs };
    this.#state = new ModelState(place, this.#state);
    const draft = new ModelState(place, this.#state);
    try {
      const result = draft.run(action);
      if (draft.overwritten.size > 0) {
        this.apply({ kind: "expireKeys", keys: [...draft.overwritten] }, place);
        return this.apply(action, place);
      }
      if (draft.revision > this.revision) this.history.push(differences(this.#state, draft));
      this.#state = draft;
      return result;
    } catch (error) {
      if (error instanceof Refusal) return { kind: "refused", reason: error.reason };
      throw error;
    }
  }

  get(key: string): KeyValueEntry | undefined {
    return this.#state.entries.get(key);
  }

  scan(query: ScanQuery): ScanPage {
    const { logTimeMs } = query;
    return (logTimeMs === undefined ? this.#state : new ModelState({ index: 0, logTimeMs }, this.#state)).scan(query);
  }

  /** The deadlines of all stored keys, the earliest first. The times to live of write levels 0 and 1 are only leases. */
  deadlines(): KeyDeadline[] {
    const all = this.#state.stored().flatMap(({ key, leaseId = 0, expiry }) => {
      const lease = this.#state.leases.get(leaseId);
      const times = lease?.isIndexed === true ? lease : expiry;
      return times === undefined ? [] : { key, deadlineMs: times.deadlineMs };
    });
    return all.sort(byDeadline);
  }

  /** The leases that a machine lists, in the order of their numbers, each with all its keys. */
  leases(): LeaseWithKeys[] {
    return this.#leases(false);
  }

  /** The leases of keys with a time to live, from write level 2 to 6, which a machine finds only by their ids. */
  unlistedLeases(): LeaseWithKeys[] {
    return this.#leases(true);
  }

  #leases(isUnlisted: boolean): LeaseWithKeys[] {
    const keysByLease = Map.groupBy(this.#state.stored(), ({ leaseId }) => leaseId);
    const chosen = [...this.#state.leases].filter(([, { isIndexed }]) => isIndexed === isUnlisted);
    return chosen
      .sort(([left], [right]) => left - right)
      .map(([leaseId, { ttlMs, deadlineMs }]) => {
        const keys = (keysByLease.get(leaseId) ?? []).map(({ key }) => key).sort(order);
        return { leaseId, ttlMs, deadlineMs, keyCount: keys.length, keys };
      });
  }
}

export function byDeadline(left: KeyDeadline, right: KeyDeadline): number {
  return left.deadlineMs - right.deadlineMs || order(left.key, right.key);
}

function differences(earlier: ModelState, later: ModelState): RecordedRevision {
  const byKey = (state: ModelState) => new Map(state.stored().map((entry) => [entry.key, entry]));
  const [before, after] = [byKey(earlier), byKey(later)];
  const keys = [...new Set([...before.keys(), ...after.keys()])].filter((key) => before.get(key) !== after.get(key));
  const changes: KeyChange[] = [];
  const touches: KeyDeadline[] = [];
  for (const key of keys.sort(order)) {
    const [previous, entry] = [before.get(key), after.get(key)];
    const held = previous === undefined ? {} : { previous };
    if (entry === undefined) changes.push({ kind: "delete", key, ...held });
    else if (entry.modRevision === later.revision) changes.push({ kind: "put", entry, ...held });
    else touches.push({ key, deadlineMs: entry.expiry?.deadlineMs ?? Number.NaN });
  }
  return { revision: later.revision, changes, ...(touches.length > 0 && { touches }) };
}
