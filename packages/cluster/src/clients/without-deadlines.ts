/**
 * Serves the requests and streams of version 1. Their clients cannot decode an entry's `expiry`, the times of a label, or
 * the actions and steps of write level 7.
 *
 * Invariants
 * KWD1  Such a client gets a key with a time to live as a key of a placeholder lease. Without a lease, it would
 *       take the key for a lasting one, and its `touch` would succeed and do nothing.
 * KWD2  Each of its requests that uses the id of a placeholder fails, even if a granted lease has that id. So it never
 *       renews, revokes or joins that lease by mistake.
 * KWD3  The id follows from the key's deadline. A client's counters remember the time left by lease id, and with one id for
 *       all keys they would report each other's time.
 */
import { mustDecode } from "@aspenjs/codec/internal";
import type {
  KeyChange,
  KeyValueEntry,
  LeaseId,
  LogRecord,
  ReadLabel,
  TransactionCommand,
  TransactionOperation,
  WriteCommand,
} from "@aspenjs/kv";
import { mapCommand, mapResult, namesKeys } from "@aspenjs/kv/internal";
import { decodeBatchItems } from "@aspenjs/protocol/internal";
import { AspenError } from "@aspenjs/runtime";
import { failed, type WriteOutcome } from "../core/replication/write-batcher.ts";
import type { BatchHandler, Handlers } from "../foundation/request-handlers.ts";

/** These ids are arbitrary. They are far from those that a cluster gives, and from round ones that a program may choose. */
const FIRST_PLACEHOLDER: LeaseId = 7_318_264_000_000_000;
const PLACEHOLDER_COUNT = 2 ** 32;

export function handlersWithoutDeadlines(handlers: Handlers): Handlers {
  return {
    ...handlers,
    async get(request, context) {
      const answer = await handlers.get(request, context);
      return { ...withoutTimes(answer), entry: answer.entry && withLease(answer.entry) };
    },
    async getWitnessed(request, context) {
      const answer = await handlers.getWitnessed(request, context);
      return { ...withoutTimes(answer), entry: answer.entry && withLease(answer.entry) };
    },
    async getMulti(request, context) {
      const answer = await handlers.getMulti(request, context);
      return { ...withoutTimes(answer), entries: answer.entries.map((entry) => entry && withLease(entry)) };
    },
    async scan(request, context) {
      const answer = await handlers.scan(request, context);
      return { ...withoutTimes(answer), entries: answer.entries.map(withLease) };
    },
    listLeases: async (request, context) => withoutTimes(await handlers.listLeases(request, context)),
    query: async (request, context) => withoutTimes(await handlers.query(request, context)),
    async getLease(request, context) {
      if (isPlaceholder(request.leaseId)) throw upgradeError();
      return withoutTimes(await handlers.getLease(request, context));
    },
    async keepLeaseAlive(request, context) {
      if (isPlaceholder(request.leaseId)) throw upgradeError();
      return handlers.keepLeaseAlive(request, context);
    },
    async write(request, context) {
      if (usesPlaceholder(request.command)) throw upgradeError();
      return withLeases(await handlers.write(request, context));
    },
    writeBatch: async (request, context) => (await acceptOthers(handlers.writeBatch, request, context)).map(withLeases),
  };
}

export function changeWithoutDeadlines(change: KeyChange): KeyChange {
  const current = change.kind === "put" ? { ...change, entry: withLease(change.entry) } : change;
  return change.previous === undefined ? current : { ...current, previous: withLease(change.previous) };
}

/** Leaves out the action `expireKeys` and the step `touch` (KF4). Returns `undefined` if no key is left. */
export function recordWithoutDeadlines(record: LogRecord): LogRecord | undefined {
  if (record.kind !== "command") return record;
  if (record.action.kind === "expireKeys") return undefined;
  if (record.action.kind !== "transaction" || !stepsOf(record.action).some(({ kind }) => kind === "touch")) {
    return record;
  }
  const action = withoutTouches(record.action);
  return namesKeys(action) ? { ...record, action, isPartial: true } : undefined;
}

function withoutTouches(transaction: TransactionCommand): TransactionCommand {
  const kept = (step: TransactionOperation): readonly TransactionOperation[] => {
    if (step.kind === "touch") return [];
    return [step.kind === "transaction" ? withoutTouches(step) : step];
  };
  return { ...transaction, success: transaction.success.flatMap(kept), failure: transaction.failure.flatMap(kept) };
}

/** Returns the step itself and, if it is a transaction, all steps within it. */
function stepsOf(step: TransactionOperation): readonly TransactionOperation[] {
  return step.kind === "transaction" ? [step, ...[...step.success, ...step.failure].flatMap(stepsOf)] : [step];
}

/** Below write level 7, the entry has a real lease, and is encoded with only that. */
function withLease(entry: KeyValueEntry): KeyValueEntry {
  if (entry.expiry === undefined || entry.leaseId !== undefined) return entry;
  return { ...entry, leaseId: FIRST_PLACEHOLDER + (entry.expiry.deadlineMs % PLACEHOLDER_COUNT) };
}

function withLeases<Outcome extends WriteOutcome>(outcome: Outcome): Outcome {
  return outcome.kind === "written" ? { ...outcome, result: mapResult(outcome.result, { entry: withLease }) } : outcome;
}

function withoutTimes<Answer extends ReadLabel>({ logTimeMs: _logTimeMs, lagMs: _lagMs, ...answer }: Answer) {
  return answer;
}

function isPlaceholder(leaseId: LeaseId): boolean {
  return leaseId >= FIRST_PLACEHOLDER && leaseId < FIRST_PLACEHOLDER + PLACEHOLDER_COUNT;
}

function usesPlaceholder(command: WriteCommand): boolean {
  const leaseIds: LeaseId[] = [];
  mapCommand(command, { lease: (leaseId) => void leaseIds.push(leaseId) });
  for (const step of command.kind === "transaction" ? stepsOf(command) : []) {
    if (step.kind !== "transaction") continue;
    for (const compare of step.compares) if (compare.target === "lease") leaseIds.push(compare.number);
  }
  return leaseIds.some(isPlaceholder);
}

/** Fails the writes of a batch that use the placeholder (KWD2), and passes the others on in their order. */
async function acceptOthers(
  handler: BatchHandler,
  ...[request, context]: Parameters<BatchHandler>
): ReturnType<BatchHandler> {
  const { items } = request;
  const writes = mustDecode(decodeBatchItems, items, "invalid_request", (why) => `not a batch of writes: ${why}`);
  if (!writes.some(({ command }) => usesPlaceholder(command))) return handler(request, context);
  const outcomes = writes.map(async ({ command, end }, position) => {
    if (usesPlaceholder(command)) return [failed(upgradeError())];
    return handler({ ...request, items: items.subarray(writes[position - 1]?.end ?? 0, end) }, context);
  });
  return (await Promise.all(outcomes)).flat();
}

function upgradeError(): AspenError {
  const message =
    "this client is too old to read or renew the time to live of a key, which has no lease any more; upgrade the client";
  return new AspenError("unsupported", message, { details: { outcome: "not_applied" } });
}
