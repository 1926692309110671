/**
 * The model of `transact`. Each transaction that writes also stores what it has read, which must be the state just
 * before its commit. What a read-only transaction (an audit) reads must be the state at one revision during the call.
 */
import type { Transaction } from "@aspenjs/coordination";
import { textOf } from "../ledger.ts";
import type { Model, ModelTools } from "../model.ts";
import { isNotApplied, type Program } from "../program.ts";

const ACCOUNTS = ["accounts/a", "accounts/b", "accounts/c"];
const ON_CALL = "on-call/";
/** The name under which a transaction records a scan that read only the first key with the prefix `ON_CALL`. */
const FIRST_ON_CALL = "first on call";
const ON_CALL_MAX = 3;
const RECEIPT = "receipt";
const THINK_MS_MAX = 80;
const SITUATIONS = [
  "committed",
  "audited",
  "conflict with a changed key",
  "conflict with a deletion in its range",
  "conflict with a new key in its range",
];

/** What a transaction has read, by key or by scanned prefix. For a prefix, the value lists the keys that were found. */
type Reads = Record<string, string>;

async function readAccounts(program: Program, tx: Transaction, keys: readonly string[]): Promise<Reads> {
  const reads: Reads = {};
  for (const key of keys) {
    reads[key] = (await tx.get(key)) ?? "";
    await program.idle(THINK_MS_MAX);
  }
  return reads;
}

async function transfer(program: Program, tx: Transaction): Promise<Reads> {
  const keys = program.random.shuffled(ACCOUNTS).slice(1);
  const reads = await readAccounts(program, tx, keys);
  for (const [position, key] of keys.entries()) tx.put(key, String(Number(reads[key]) + (position === 0 ? -7 : 7)));
  return reads;
}

/**
 * Provokes write skew: two such transactions change different keys, so only the scanned range reveals their conflict.
 */
async function changeShift(program: Program, tx: Transaction): Promise<Reads> {
  const { random } = program;
  const isWhole = random.below(4) > 0;
  const keys = (await tx.scan(ON_CALL, isWhole ? {} : { limit: 1 })).map(({ key }) => key);
  await program.idle(THINK_MS_MAX);
  if (random.below(ON_CALL_MAX) >= keys.length) tx.put(ON_CALL + random.below(1_000), "");
  else tx.delete(random.pick(keys));
  return { [isWhole ? ON_CALL : FIRST_ON_CALL]: keys.join() };
}

/** Names the kind of conflict that has made a read stale, for the counts of tested situations. */
function conflictOf(key: string, read: string, current: string): string {
  if (key !== ON_CALL && key !== FIRST_ON_CALL) return "conflict with a changed key";
  const isSubset = current === "" || current.split(",").every((each) => read.split(",").includes(each));
  return isSubset ? "conflict with a deletion in its range" : "conflict with a new key in its range";
}

export function transactModel({ ledger, expect, count }: ModelTools): Model {
  const committed = new Set<number>();
  const refused: number[] = [];
  let callCount = 0;
  const valueAt = (key: string, revision: number): string => {
    if (key !== ON_CALL && key !== FIRST_ON_CALL) return textOf(ledger.history.versionOf(key, revision));
    const keys = ledger.under(ON_CALL, revision).map((entry) => entry.key);
    return String(key === ON_CALL ? keys : keys.slice(0, 1));
  };
  const isStateAt = (reads: Reads, revision: number): boolean =>
    Object.entries(reads).every(([key, value]) => valueAt(key, revision) === value);
  const audit = async (program: Program): Promise<void> => {
    const first = ledger.revision;
    const reads = await program.impatiently((how) =>
      program.co.transact((tx) => readAccounts(program, tx, ACCOUNTS), how),
    );
    const isRight = ledger.heldSince(first, (revision) => isStateAt(reads, revision));
    expect(isRight, `an audit returns ${JSON.stringify(reads)}, which was never the state during the call`);
    count("audited");
  };
  const write = async (program: Program, change: typeof transfer): Promise<void> => {
    const id = (callCount += 1);
    const run = async (tx: Transaction): Promise<void> => {
      const reads = await change(program, tx);
      for (const [key, read] of Object.entries(reads)) {
        const current = valueAt(key, ledger.revision);
        if (current !== read) count(conflictOf(key, read, current), id);
      }
      tx.put(RECEIPT, JSON.stringify({ id, reads }));
    };
    try {
      await program.impatiently((how) => program.co.transact(run, how));
    } catch (error) {
      if (isNotApplied(error)) refused.push(id);
      throw error;
    }
    expect(committed.has(id), `transaction ${id} has returned, but is not committed`);
  };
  return {
    prefixes: [RECEIPT],
    situations: SITUATIONS,
    onCommit([change]) {
      const { id, reads } = JSON.parse(textOf(change?.after)) as { id: number; reads: Reads };
      expect(!committed.has(id), `transaction ${id} is committed twice`);
      expect(isStateAt(reads, ledger.revision - 1), `transaction ${id} commits stale reads: ${JSON.stringify(reads)}`);
      committed.add(id);
      count("committed", id);
    },
    round: (program) =>
      program.several([1, 1, 2], async () => {
        const change = program.random.pick([transfer, changeShift, changeShift, undefined]);
        await (change === undefined ? audit(program) : write(program, change));
        return true;
      }),
    finish() {
      for (const id of refused) expect(!committed.has(id), `transaction ${id} was reported as not applied, but is`);
    },
  };
}
