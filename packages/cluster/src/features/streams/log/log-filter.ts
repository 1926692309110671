/**
 * Decides what a log subscriber sees of an entry.
 *
 * Invariants
 * KF1  A subscriber with key prefixes learns nothing of other keys: no key, no value, no bound of a range. It gets the
 *      rest of a command, marked as partial.
 * KF2  A subscriber with key prefixes gets no entries that name no keys: sessions, leases, memberships. The log does
 *      not say which keys were bound to a lease, so the end of a lease cannot be shown either.
 * KF3  No subscriber sees system keys, or the write level.
 * KF4  A client without write level 7 gets the part of a command that it can decode, marked as partial.
 */
import type { KeyRange, LogAction, LogRecord, TransactionCommand, TransactionOperation } from "@aspenjs/kv";
import { filterCommand, isWrite, namesKeys, SYSTEM_KEY_PREFIX } from "@aspenjs/kv/internal";
import type { LogEntry } from "@aspenjs/ports";
import { unreachable } from "@aspenjs/runtime/internal";
import { commandsOfEntry, decodeLogCommand } from "@aspenjs/protocol/internal";
import { VisibleKeys } from "../../../core/tickets/visible-keys.ts";

/**
 * Converts a log entry into records for subscribers, one for each write of a batch. Decoding cannot fail for an entry
 * that was applied.
 */
export function recordsOf({ index, term, payload }: LogEntry): readonly LogRecord[] {
  switch (payload.kind) {
    case "blank":
    case "membership":
      return [{ index, term, ...payload }];
    case "command":
      return commandsOfEntry(payload.command).map((command) => {
        const { logTimeMs, session, action: logged } = decodeLogCommand(command);
        const action = logged.kind === "transaction" ? withPlainGets(logged) : logged;
        const record = { index, term, kind: "command", logTimeMs, action, isPartial: false } as const;
        if (session === undefined) return record;
        return { ...record, write: { sessionId: session.sessionId, sequence: session.sequence } };
      });
    default:
      return unreachable(payload);
  }
}

export class LogFilter {
  readonly keyPrefixes: readonly string[];
  readonly #visible: VisibleKeys;

  /** @param keyPrefixes the prefixes that the subscriber may see; an empty list means everything but system keys */
  constructor(keyPrefixes: readonly string[]) {
    this.keyPrefixes = keyPrefixes;
    this.#visible = new VisibleKeys(keyPrefixes);
  }

  /** Filters a record for this subscriber. @returns the visible part of the record, if there is one */
  view(record: LogRecord): LogRecord | undefined {
    if (record.kind !== "command") return this.#isUnrestricted ? record : undefined;
    const action = this.#visibleAction(record.action);
    return action && { ...record, action, isPartial: action !== record.action };
  }

  get #isUnrestricted(): boolean {
    return this.keyPrefixes.length === 0;
  }

  /** Returns the part of a command that the subscriber may see. It is the same object if all of it is visible. */
  #visibleAction(action: LogAction): LogAction | undefined {
    // No subscriber sees changes of the write level (KF3).
    if (action.kind === "raiseWriteLevel") return undefined;
    if (action.kind === "expireKeys") {
      const keys = action.keys.filter((key) => this.#visible.has(key));
      if (keys.length === 0) return undefined;
      return keys.length === action.keys.length ? action : { ...action, keys };
    }
    // Commands that name no keys, such as those of sessions and leases, are hidden from subscribers with key prefixes
    // (KF2).
    if (!isWrite(action) || !namesKeys(action)) return this.#isUnrestricted ? action : undefined;
    return filterCommand(
      action,
      (key) => this.#visible.has(key),
      (range) => this.#visibleRange(range),
    );
  }

  /** Narrows a range to the visible keys. A subscriber without prefixes also sees an empty range, unchanged. */
  #visibleRange(range: KeyRange): KeyRange | undefined {
    const narrowed = this.#visible.narrow(range);
    return narrowed ?? (this.#isUnrestricted && isEmptyForUsers(range) ? range : undefined);
  }
}

/**
 * For a range without any visible keys: whether it may be shown all the same, because neither of its bounds is a system
 * key.
 */
function isEmptyForUsers(range: KeyRange): boolean {
  return (
    range.kind === "range" && !range.start.startsWith(SYSTEM_KEY_PREFIX) && !range.end.startsWith(SYSTEM_KEY_PREFIX)
  );
}

/** Removes `onlyTtl` from the `get` steps of a transaction. It changes no key, so no subscriber gets it. */
function withPlainGets(transaction: TransactionCommand): TransactionCommand {
  const plain = (step: TransactionOperation): TransactionOperation => {
    if (step.kind === "transaction") return withPlainGets(step);
    return step.kind === "get" ? { kind: "get", key: step.key } : step;
  };
  return { ...transaction, success: transaction.success.map(plain), failure: transaction.failure.map(plain) };
}
