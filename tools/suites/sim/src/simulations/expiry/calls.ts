/** The calls that clients make on keys which are about to expire, or have just done so. */
import type { AspenClient } from "@aspenjs/client";
import type { KeyValueEntry, LeaseId, ReadLabel, TransactionCommand, TransactionOperation } from "@aspenjs/kv";
import { prefixEnd } from "@aspenjs/kv/internal";
import { AspenError } from "@aspenjs/runtime";
import type { SeededRandom } from "@aspenjs/runtime/deterministic";
import { entryOfRow, SCAN_IN_SQL } from "@aspenjs/simulation/internal";
import type { Answer, Reach, StateAnswer } from "./check-calls.ts";
import { numberOf } from "./lifetimes.ts";

/** What a call may use. All of it is drawn before the call. */
export interface CallTools {
  readonly client: AspenClient;
  readonly random: SeededRandom;
  readonly key: string;
  readonly otherKey: string;
  /** The lease that `key` got when it was written, and its own time to live. */
  readonly leaseId: LeaseId | undefined;
  readonly ownTtlMs: number | undefined;
  /** A prefix of `key`. */
  readonly prefix: string;
  /** A decimal number, so that every key can be a counter. */
  readonly value: Uint8Array;
  readonly ttlMs: number;
  readonly sleep: (delayMs: number) => Promise<void>;
}

export interface StartedCall {
  readonly reach: Reach;
  readonly answer: Promise<Answer>;
}

/** Starts a call, unless the tools do not suit it. */
type Call = (tools: CallTools) => StartedCall | undefined;
type Fits = StateAnswer["fits"];
type Judgement = Pick<StateAnswer, "fits" | "isChange" | "isRestart" | "pinnedMs">;
type Shown = readonly (KeyValueEntry | undefined)[];

/** A rate limit's bucket drains by this much in a millisecond. */
const DRAINED_PER_MS = 1_000;
const PAGE_PAUSE_MS_MAX = 200;

export const CALLS = {
  get: ({ client, random, key }) => {
    const result = client.store.get({ key, consistency: random.pick(["linearizable", "linearizable", "lease"]) });
    return started({ keys: [key] }, result, ({ entry }) => ({ fits: shows([entry]) }));
  },
  "stale get": ({ client, key }) =>
    started({ keys: [key] }, client.store.get({ key, consistency: "stale" }), ({ entry }) => ({
      fits: shows([entry]),
    })),
  "stale count": ({ client, prefix }) => {
    const result = client.store.scan({ range: rangeOf(prefix), limit: 0, consistency: "stale" });
    return started({ prefix }, result, ({ count }) => ({ fits: ({ length }) => length === count }));
  },
  getMulti: ({ client, key, otherKey }) => {
    const keys = [...new Set([key, otherKey])];
    return started({ keys }, client.store.getMulti({ keys }), ({ entries }) => ({ fits: shows(entries) }));
  },
  scan: ({ client, random, prefix }) => {
    const order = { limit: random.pick([1, 3, 50]), reverse: random.below(2) === 0 };
    const result = client.store.scan({ range: rangeOf(prefix), ...order });
    return started({ prefix, ...order }, result, ({ entries }) => ({ fits: shows(entries) }));
  },
  "scan at the log time of an earlier page": ({ client, random, prefix, sleep }) => {
    const [range, pauseMs] = [rangeOf(prefix), random.below(PAGE_PAUSE_MS_MAX)];
    const result = client.store.scan({ range, limit: 1 }).then(async ({ logTimeMs }) => {
      await sleep(pauseMs);
      const page = await client.store.scan({ range, limit: 50, ...(logTimeMs !== undefined && { logTimeMs }) });
      return { ...page, pinnedMs: logTimeMs };
    });
    return started({ prefix, limit: 50 }, result, ({ entries, pinnedMs }) => ({ pinnedMs, fits: shows(entries) }));
  },
  list: ({ client, prefix }) => {
    const answer = client.scan(prefix, { limit: 20 }).then((listed): StateAnswer => {
      const text = listed.map(({ key, value }) => [key, value]).join();
      return { kind: "state", fits: (entries) => entries.map((each) => [each.key, numberOf(each)]).join() === text };
    });
    return { reach: { prefix, limit: 20 }, answer };
  },
  count: ({ client, prefix }) => {
    const result = client.store.scan({ range: rangeOf(prefix), limit: 0 });
    return started({ prefix }, result, ({ count }) => ({ fits: ({ length }) => length === count }));
  },
  sql: ({ client, prefix }) => {
    const result = client.sql.query({ sql: SCAN_IN_SQL, parameters: [prefix, prefixEnd(prefix) ?? ""] });
    return started({ prefix }, result, ({ rows }) => ({ fits: shows(rows.map((row) => entryOfRow(row))) }));
  },
  getLease: ({ client, key, leaseId }) => {
    if (leaseId === undefined) return undefined;
    return started({ keys: [key], leaseId }, client.store.getLease({ leaseId, keysLimit: 10 }), ({ keys }) => ({
      fits: ({ length }) => length === Number(keys.includes(key)),
    }));
  },
  ttl: ({ client, key }) => presence(key, client.ttl(key).then(Boolean)),
  touch: ({ client, random, key, ttlMs }) => presence(key, client.touch(key, random.pick([{}, { ttlMs }])), true),
  "touch in a transaction": ({ client, key, ownTtlMs }) => {
    if (ownTtlMs === undefined) return undefined;
    const result = transact(client, [{ kind: "touch", key, ttlMs: ownTtlMs }]);
    return started({ keys: [key] }, result, ({ results: [step] }) => {
      const isRestart = step?.kind === "touch" && step.isRestarted;
      return { isChange: isRestart, isRestart, fits: ([entry]) => isRestart === (entry?.expiry?.ttlMs === ownTtlMs) };
    });
  },
  keepAlive: ({ client, key, leaseId }) => (leaseId === undefined ? undefined : keepAlive(client, key, leaseId)),
  put: ({ client, key, value, ttlMs }) => put(client, key, value, ttlMs),
  "put that keeps the lifetime": ({ client, key, value }) => {
    const result = client.store.write({ kind: "set", key, value, keepLifetime: true, returnPrevious: true });
    return started({ keys: [key] }, result, ({ previous }) => ({ isChange: true, fits: shows([previous]) }));
  },
  "swap if absent": ({ client, key, value, ttlMs }) => {
    const result = client.store.write({ kind: "compareAndSwap", key, value, ttlMs, expected: { kind: "absent" } });
    return started({ keys: [key] }, result, (swap) => ({
      isChange: swap.outcome === "ok",
      fits: shows(swap.outcome === "ok" ? [] : [swap.actual]),
    }));
  },
  delete: ({ client, key }) => started({ keys: [key] }, client.store.write({ kind: "delete", key }), deletes),
  deleteRange: ({ client, prefix }) =>
    started({ prefix }, client.store.write({ kind: "deleteRange", range: rangeOf(prefix) }), deletes),
  "compare of a key": ({ client, key }) => {
    const result = transact(client, [], [{ key, target: "version", operator: ">", number: 0 }]);
    return started({ keys: [key] }, result, ({ succeeded }) => ({ fits: ({ length }) => succeeded === length > 0 }));
  },
  "compare of a range": ({ client, random, prefix }) => {
    const target = random.pick(["count", "newestModRevision"] as const);
    const result = transact(client, [], [{ range: rangeOf(prefix), target, operator: ">", number: 0 }]);
    return started({ prefix }, result, ({ succeeded }) => ({ fits: ({ length }) => succeeded === length > 0 }));
  },
  "scan in a transaction": ({ client, prefix }) => {
    const result = transact(client, [{ kind: "scan", range: rangeOf(prefix), limit: 3 }]);
    return started({ prefix, limit: 3 }, result, ({ results: [step] }) => ({
      fits: (entries) => step?.kind === "scan" && shows(step.entries)(entries),
    }));
  },
  move: ({ client, prefix }) => {
    const result = transact(client, [{ kind: "move", from: prefix, limit: 2 }]);
    return started({ prefix, limit: 2 }, result, ({ results: [step] }) => {
      const taken = step?.kind === "move" ? step.entries : [];
      return { isChange: taken.length > 0, fits: shows(taken) };
    });
  },
  counter: ({ client, key }) =>
    started({ keys: [key] }, transact(client, [{ kind: "add", key, amount: 1 }]), ({ results: [step] }) => ({
      isChange: true,
      fits: ([entry]) => step?.kind === "add" && step.number === numberOf(entry) + 1,
    })),
  "rate limit": ({ client, key, ttlMs }) => {
    const add = { kind: "add", key, amount: ttlMs * DRAINED_PER_MS, isDraining: true } as const;
    return started({ keys: [key] }, transact(client, [{ kind: "get", key }, add]), ({ results: [step] }) => ({
      isChange: true,
      fits: (entries) => step?.kind === "get" && shows([step.entry])(entries),
    }));
  },
} satisfies Record<string, Call>;

export function put(client: AspenClient, key: string, value: Uint8Array, ttlMs: number): StartedCall {
  return started({ keys: [key] }, client.store.write({ kind: "set", key, value, ttlMs }), blindChange);
}

/** Sets the keys in one transaction. */
export function putAll(
  client: AspenClient,
  keys: readonly string[],
  fields: { readonly value: Uint8Array } & ({ readonly ttlMs: number } | { readonly leaseId: LeaseId }),
): StartedCall {
  const steps = keys.map((key) => ({ kind: "set", key, ...fields }) as const);
  return started({ keys }, transact(client, steps), blindChange);
}

export function keepAlive(client: AspenClient, key: string, leaseId: LeaseId): StartedCall {
  const answer = client.store.keepLeaseAlive(leaseId).then(
    () => ({ kind: "keepAlive", leaseId, isRenewed: true }) as const,
    (error: unknown) => {
      if (!AspenError.isCode(error, "not_found")) throw error;
      return { kind: "keepAlive", leaseId, isRenewed: false } as const;
    },
  );
  return { reach: { keys: [key], leaseId }, answer };
}

function started<Result extends Partial<ReadLabel>>(
  reach: Reach,
  result: Promise<Result>,
  judge: (result: Result) => Judgement,
): StartedCall {
  return { reach, answer: result.then((each) => ({ kind: "state", ...labelOf(each), ...judge(each) })) };
}

function labelOf(result: Partial<ReadLabel>): Partial<ReadLabel> {
  const names = ["consistency", "appliedIndex", "revision", "logTimeMs"];
  return Object.fromEntries(Object.entries(result).filter(([name]) => names.includes(name)));
}

/** A call that tells only whether the key exists. */
function presence(key: string, result: Promise<boolean>, restarts = false): StartedCall {
  const answer = result.then((exists): StateAnswer => {
    return { kind: "state", isRestart: restarts && exists, fits: ({ length }) => exists === length > 0 };
  });
  return { reach: { keys: [key] }, answer };
}

function transact(
  { store }: AspenClient,
  success: readonly TransactionOperation[],
  compares: TransactionCommand["compares"] = [],
) {
  return store.write({ kind: "transaction", compares, success, failure: [] });
}

/** The answer to a put shows nothing. But if it replaces an overdue key that counts as live, no watch hears the expiry. */
function blindChange() {
  return { isChange: true, fits: () => true };
}

function deletes({ deletedCount }: { readonly deletedCount: number }) {
  return { isChange: deletedCount > 0, fits: ({ length }: Shown) => length === deletedCount };
}

function shows(shown: Shown): Fits {
  return (entries) => textOf(entries) === textOf(shown);
}

function textOf(entries: Shown): string {
  return entries.flatMap((entry) => (entry ? [entry.key, entry.modRevision, numberOf(entry)] : [])).join();
}

function rangeOf(prefix: string) {
  return { kind: "prefix", prefix } as const;
}
