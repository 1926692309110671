/**
 * Kills a writer process again and again at random instants. The next writer reports what it finds on the disk, which is
 * compared with what the killed one had acknowledged.
 *
 * Invariants checked after every kill:
 *   LK1  The log equals the history up to some operation: no operation is there in part.
 *   LK2  That operation is not older than the last one acknowledged: no acknowledged operation is lost.
 *   LK3  It is not newer than what can have been under way.
 *   LK4  The store opens, which verifies its hash chain.
 */
import type { ChildProcess } from "node:child_process";
import { isDeepStrictEqual } from "node:util";
import { setTimeout as pause } from "node:timers/promises";
import { assert } from "@aspenjs/runtime/internal";
import { SeededRandom } from "@aspenjs/runtime/deterministic";
import { nextOperation } from "../log-workload.ts";
import { ModelLog } from "../model-log.ts";
import { OPERATIONS_IN_FLIGHT_MAX, packEntries } from "./crash-protocol.ts";
import { WriterProcess } from "./writer-process.ts";

/** A writer is killed some time after it has acknowledged a number of operations, however slow its disk is. */
const ACKNOWLEDGED_FIRST_MAX = 5;
const DELAY_MS_MAX = 60;
/** One in this many writers is killed while it starts. */
const EARLY_KILL_ODDS = 6;
const EARLY_KILL_MS_MAX = 250;

/** How the crash suite starts a writer, and how often it kills one. */
export interface CrashRunOptions {
  readonly seed: number;
  readonly killCount: number;
  /** Starts a process whose standard output carries the messages of `runCrashWriter`. All processes use the same disk. */
  startWriter(writer: { readonly seed: number; readonly mustExist: boolean }): ChildProcess;
}

/** What a run of the crash suite has covered. */
export interface CrashReport {
  readonly killCount: number;
  /** How many writers were killed before they had opened their store. */
  readonly earlyKillCount: number;
  readonly acknowledgedCount: number;
  /** Operations that were on the disk although their writer had not acknowledged them. */
  readonly unacknowledgedCount: number;
}

/** What the disk must hold after a crash: the log that the writer opened, with its operations. */
export interface CrashExpectation {
  readonly start: ModelLog;
  /** The seed of the writer; 0 before the first writer. */
  readonly seed: number;
  readonly acknowledgedCount: number;
}

/**
 * Kills a writing process again and again, and checks that the log keeps what it has acknowledged.
 * @throws AssertionFailure which names the seed and the writer
 */
export async function runLogStoreCrashes(options: CrashRunOptions): Promise<CrashReport> {
  const random = new SeededRandom(options.seed);
  let expectation: CrashExpectation = { start: new ModelLog(), seed: 0, acknowledgedCount: 0 };
  let hasOpened = false;
  let earlyKillCount = 0;
  let acknowledgedCount = 0;
  let unacknowledgedCount = 0;
  // There is one more writer than kills to check, because the last writer only reports what the kill before it has
  // left.
  for (let number = 1; number <= options.killCount + 1; number += 1) {
    const where = `seed ${options.seed}, writer ${number}`;
    const seed = options.seed + number * 1_000;
    const isEarly = random.below(EARLY_KILL_ODDS) === 0 && number <= options.killCount;
    const acknowledgedFirst = random.below(ACKNOWLEDGED_FIRST_MAX);
    const delayMs = random.below(isEarly ? EARLY_KILL_MS_MAX : DELAY_MS_MAX);
    const writer = new WriterProcess(options.startWriter({ seed, mustExist: hasOpened }));
    if (!isEarly) await writer.waitUntilAcknowledged(acknowledgedFirst);
    await pause(delayMs);
    await writer.kill();
    assert(writer.failure === undefined, `${where}: ${writer.failure ?? ""}`);
    if (writer.found === undefined) {
      earlyKillCount += 1;
      continue;
    }
    unacknowledgedCount += countUnacknowledged(writer.found, expectation, where);
    acknowledgedCount += writer.acknowledgedCount;
    expectation = { start: writer.found, seed, acknowledgedCount: writer.acknowledgedCount };
    hasOpened = true;
  }
  return { killCount: options.killCount, earlyKillCount, acknowledgedCount, unacknowledgedCount };
}

/**
 * Checks that the log after a crash has only whole operations (LK1): all acknowledged ones (LK2), and at most those
 * that were under way (LK3).
 * @returns how many operations the log has beyond the acknowledged ones
 * @throws AssertionFailure which names the place
 */
export function countUnacknowledged(found: ModelLog, expectation: CrashExpectation, where: string): number {
  const random = new SeededRandom(expectation.seed);
  const model = expectation.start.copy();
  const advance = (): void => model.apply(nextOperation(random, model));
  for (let count = 0; count < expectation.acknowledgedCount; count += 1) advance();
  // Before the first writer no operation is under way.
  const countMax = expectation.seed === 0 ? 0 : OPERATIONS_IN_FLIGHT_MAX;
  for (let count = 0; count <= countMax; count += 1) {
    if (isSameLog(model, found)) return count;
    advance();
  }
  const state = JSON.stringify(found.state);
  assert(false, `${where}: after ${expectation.acknowledgedCount} acknowledged operations the log is ${state}`);
}

function isSameLog(left: ModelLog, right: ModelLog): boolean {
  return (
    isDeepStrictEqual(left.state, right.state) &&
    isDeepStrictEqual(packEntries(left.entries), packEntries(right.entries))
  );
}
