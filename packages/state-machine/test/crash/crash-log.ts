import type { LogAction } from "@aspenjs/kv";
import { WRITE_LEVELS } from "@aspenjs/kv/internal";
import type { LogEntry } from "@aspenjs/ports";
import { SeededRandom } from "@aspenjs/runtime/deterministic";
import { LogScript } from "../../src/testing/index.ts";
import { bytesOf } from "../../src/testing/log-script.ts";

const LENGTH = 6_000;
/** From this entry on, keys expire by their deadlines. */
const RAISED_AT = 1_000;
const SEED = 1;

/** Each of these is granted, bound to, renewed and ended again and again. */
const LEASE_IDS = Array.from({ length: 8 }, (_, position) => 1_000_000 + position);

/**
 * One log, the same in every process: writes with and without sessions, retries, leases, members, and pauses.
 * @param keyCount about how many keys it changes, a fifth of them in groups: a multiple of 50
 */
export function crashLog(keyCount = 500): readonly LogEntry[] {
  const log = new LogScript();
  const random = new SeededRandom(SEED);
  let sessionId = 0;
  let sequence = 0;
  while (log.entries.length < LENGTH) {
    const kind = random.below(20);
    log.logTimeMs += kind;
    const hasDeadlines = log.entries.length > RAISED_AT;
    if (log.entries.length === RAISED_AT) {
      log.command({ kind: "raiseWriteLevel", level: WRITE_LEVELS.deadlines });
    } else if (hasDeadlines && kind === 7) {
      log.command(randomDeadlineAction(random, keyCount));
    } else if (sessionId === 0 || random.below(500) === 0) {
      sessionId = log.nextIndex;
      sequence = 0;
      log.command({ kind: "openSession" });
    } else if (kind < 6) {
      log.command(randomWrite(random, keyCount));
    } else if (kind < 8) {
      log.command(randomLeaseAction(random, log.nextIndex));
    } else if (kind < 18) {
      sequence += 1;
      const reference = { sessionId, sequence, acknowledgedThrough: Math.max(0, sequence - 1 - random.below(30)) };
      const action = randomWrite(random, keyCount);
      log.command(action, reference);
      if (kind === 17 && log.entries.length !== RAISED_AT) log.command(action, reference);
    } else if (kind === 18) log.membership([1, 2, ...(random.below(2) === 0 ? [] : [random.between(3, 9)])]);
    else log.blank();
  }
  return log.entries.slice(0, LENGTH);
}

function randomWrite(random: SeededRandom, keyCount: number): LogAction {
  const key = `key/${random.below((keyCount * 4) / 5)}`;
  const value = bytesOf(`${random.below(10_000)} `.repeat(random.below(300)));
  const leaseId = random.pick(LEASE_IDS);
  const multi = `multi/${random.below((keyCount * 9) / 50)}/`;
  switch (random.below(12)) {
    case 0:
      return { kind: "delete", key, returnPrevious: true };
    case 1:
      return { kind: "compareAndSwap", key, expected: { kind: "absent" }, value };
    case 2:
      return { kind: "setMulti", pairs: [0, 1, 2].map((item) => ({ key: multi + item, value })) };
    case 3:
      return { kind: "deleteRange", range: { kind: "prefix", prefix: multi }, returnPrevious: true };
    case 4:
      return { kind: "leaseGrant", leaseId, ttlMs: 2_000 };
    case 5:
      return { kind: "leaseRevoke", leaseId };
    case 6:
      return { kind: "set", key, value, leaseId };
    case 7:
      return { kind: "set", key, value, ttlMs: random.between(500, 1_500) };
    case 8:
      return {
        kind: "transaction",
        compares: [{ key, target: "version", operator: "<", number: 3 }],
        success: [
          { kind: "set", key: `bound/${random.below(50)}`, value, leaseId },
          { kind: "set", key: `timed/${random.below(50)}`, value, ttlMs: 1_000 },
          { kind: "scan", range: { kind: "prefix", prefix: "key/1" }, limit: 3 },
        ],
        failure: [{ kind: "delete", key: `key/${random.below((keyCount * 4) / 5)}` }],
      };
    default:
      return { kind: "set", key, value, returnPrevious: random.below(2) === 0 };
  }
}

function randomDeadlineAction(random: SeededRandom, keyCount: number): LogAction {
  const timed = Array.from({ length: 5 }, (_, item) => `timed/${10 * item + random.below(10)}`);
  if (random.below(2) === 0) {
    const success = timed.map((key) => ({ kind: "touch" as const, key, ttlMs: 1_000 }));
    return { kind: "transaction", compares: [], success, failure: [] };
  }
  const others = Array.from({ length: 30 }, () => `key/${random.below((keyCount * 4) / 5)}`);
  return { kind: "expireKeys", keys: [...timed, ...others] };
}

/** Names the keys' own leases too, whose numbers are log indexes. */
function randomLeaseAction(random: SeededRandom, index: number): LogAction {
  const first = Math.max(1, index - 300);
  const leaseIds = [...Array.from({ length: index - first }, (_, position) => first + position), ...LEASE_IDS];
  switch (random.below(10)) {
    case 0:
      return random.below(2) === 0 ? { kind: "extendLeases" } : { kind: "raiseWriteLevel", level: 2 };
    case 1:
    case 2: {
      const rest = random.below(3);
      return { kind: "renewLeases", leaseIds: leaseIds.filter((leaseId) => leaseId % 3 === rest) };
    }
    default:
      return { kind: "expireLeases", leaseIds };
  }
}
