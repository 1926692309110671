/** Random commands on runs of neighbouring keys, many of which expire together. They split and join blocks of keys. */
import type { KeyRange, LeaseBinding, LogAction, ScanQuery, TransactionOperation } from "@aspenjs/kv";
import type { SeededRandom } from "@aspenjs/runtime/deterministic";
import { grantOf, revokeOf, transactionOf } from "../../src/testing/commands.ts";
import { bytesOf } from "../../src/testing/log-script.ts";
import type { ReferenceModel } from "./reference-model.ts";

const KEY_COUNT = 1_200;
const TTLS_MS = [100, 300, 1_000, 3_000, 60_000];
const GRANTED_ID = 1;

function keyAt(number: number): string {
  return `k/${String(number).padStart(4, "0")}`;
}

export function someKeys(random: SeededRandom, countMax = random.pick([1, 10, 100, 400])): string[] {
  const [first, stride] = [random.below(KEY_COUNT), random.pick([1, 1, 1, 2, 17])];
  const numbers = Array.from({ length: random.between(1, countMax) }, (_, at) => (first + at * stride) % KEY_COUNT);
  return [...new Set(numbers)].map(keyAt);
}

export function someRange(random: SeededRandom): Extract<KeyRange, { kind: "range" }> {
  const first = random.pick([0, random.below(KEY_COUNT), random.below(KEY_COUNT)]);
  return { kind: "range", start: keyAt(first), end: keyAt(first + random.pick([1, 30, 200, 200, KEY_COUNT])) };
}

/** Half of the scans read at another log time than the applied one. */
export function someScan(random: SeededRandom, appliedMs: number): ScanQuery {
  const shiftMs = random.pick([-3_000, -300, -1, 1, 300, 3_000, 100_000]);
  return {
    range: someRange(random),
    limit: random.pick([0, 0, 0, 1, 5, 100, 10_000]),
    reverse: random.pick([false, true]),
    keysOnly: random.pick([false, true]),
    after: random.pick([undefined, undefined, keyAt(random.below(KEY_COUNT))]),
    logTimeMs: random.pick([undefined, Math.max(0, appliedMs + shiftMs)]),
  };
}

function sets(random: SeededRandom): TransactionOperation[] {
  const timed = (): LeaseBinding => ({ ttlMs: random.pick(TTLS_MS) });
  const shared = random.pick([timed(), timed(), timed(), {}, { keepLifetime: true }, { leaseId: GRANTED_ID }]);
  const bindingOf = random.pick([() => shared, () => shared, timed, () => random.pick([shared, timed(), {}])]);
  const value = bytesOf(String(random.below(1_000)));
  return someKeys(random).map((key) => ({ kind: "set", key, value, ...bindingOf() }));
}

/** Returns a command that is valid at the model's write level. */
export function someAction(random: SeededRandom, model: ReferenceModel): LogAction {
  const { start, end } = someRange(random);
  const leaseIds = [...model.leases(), ...model.unlistedLeases()].map(({ leaseId }) => leaseId).sort((a, b) => a - b);
  const from = random.below(Math.max(1, leaseIds.length));
  const someIds = leaseIds.slice(from, from + random.pick([1, 40, 400]));
  const [line = "", otherLine = ""] = [0, 1].map(() => `${keyAt(random.below(KEY_COUNT)).slice(0, -2)}`);
  const makers: (() => LogAction)[] = [
    ...Array.from({ length: 6 }, () => () => transactionOf(...sets(random))),
    () => ({ kind: "set", key: start, value: bytesOf("1"), ttlMs: random.pick(TTLS_MS) }),
    () => ({ kind: "setMulti", pairs: someKeys(random).map((key) => ({ key, value: bytesOf("2") })) }),
    // The missing lease undoes the other steps.
    () => transactionOf(...sets(random), { kind: "set", key: "other", value: bytesOf(""), leaseId: 2 ** 40 }),
    () => ({ kind: "deleteMulti", keys: someKeys(random) }),
    () => ({ kind: "deleteRange", range: { kind: "range", start, end } }),
    () => transactionOf(...[0, 3].map((limit) => ({ kind: "scan" as const, range: someRange(random), limit }))),
    () => grantOf(GRANTED_ID, 60_000),
    // Below write level 7, a key's own lease may have this number. Later, a row may still have it.
    () => grantOf(random.below(1_500) + 2, 500),
    () => revokeOf(random.pick([GRANTED_ID, random.below(1_500) + 1])),
  ];
  if (model.level >= 1 && line !== otherLine) {
    makers.push(() => transactionOf({ kind: "move", from: line, to: otherLine, limit: 100, keysOnly: true }));
  }
  if (someIds.length > 0) {
    makers.push(
      () => ({ kind: "renewLeases", leaseIds: someIds }),
      () => ({ kind: "expireLeases", leaseIds: someIds }),
      () => transactionOf({ kind: "set", key: start, value: bytesOf("3"), leaseId: someIds[0] ?? GRANTED_ID }),
    );
  }
  if (model.level >= 7) {
    const ttlMs = random.pick(TTLS_MS);
    const first = model.deadlines().slice(0, random.pick([5, 100, 999]));
    makers.push(
      () => transactionOf(...someKeys(random, 400).map((key) => ({ kind: "touch" as const, key, ttlMs }))),
      () => ({ kind: "expireKeys", keys: [...new Set([start, ...first.map(({ key }) => key)])] }),
      () => ({ kind: "expireKeys", keys: someKeys(random) }),
    );
  }
  return random.pick(makers)();
}
