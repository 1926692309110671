/**
 * Reconstructs the latest state of a stopped node for a recovery, by applying the rest of its log to a copy of its
 * state. If the log or the state is damaged, it uses what is still readable, and records what was lost.
 */
import { join } from "node:path";
import { setImmediate } from "node:timers/promises";
import type { KeyValueStateMachine } from "@aspenjs/kv";
import { salvageSegments } from "@aspenjs/log-store/internal/segments";
import type { LogEntry, LogId, LogIndex, LogState, LogStore } from "@aspenjs/ports";
import {
  commandsOfEntry,
  decodeLogCommand,
  encodeLogBatch,
  encodeLogCommand,
  logCommandCells,
} from "@aspenjs/protocol/internal";
import { AspenError } from "@aspenjs/runtime";
import { assert } from "@aspenjs/runtime/internal";
import { ifPresent, readFile, renameOver, rm } from "@aspenjs/runtime/internal/fs";
import { FINAL_DAMAGE, foldWal, salvageState, stateFileNames } from "@aspenjs/state-machine/internal/sqlite";
import { openSqliteStateMachine } from "@aspenjs/state-machine/sqlite";
import { dataPaths } from "../../data-paths.ts";
import { faultError } from "../../fault-error.ts";
import { logStoreOf, type IdentityRecord } from "../directory/identity-record.ts";
import { examineNodeLog, openNodeLog } from "../directory/node-log.ts";
import { STATE_PATH, stateRecords } from "../directory/sqlite-records.ts";
import { copyFiles, storeFiles } from "./kept-files.ts";

/** What a recovery has lost because of damaged files. */
export interface Losses {
  /** One sentence for each damaged part, and for each loss that is not in `keys`. */
  readonly notes: string[];
  readonly keys: string[];
}

export interface OldStateTask {
  readonly directory: string;
  /** A scratch folder for working copies of the node's files. */
  readonly copies: string;
  readonly record: IdentityRecord;
  readonly losses: Losses;
  readonly signal: AbortSignal | undefined;
}

const ENTRIES_PER_YIELD = 4_096;
const READ_BYTES = 1_048_576;
/**
 * The most lost log entries that are replaced by blank ones. A larger gap means that the state and the log do not
 * belong together.
 */
const LOST_ENTRIES_MAX = 10_000_000;
const UNSTORED =
  "writes that the state file did not hold yet may be lost. After an orderly stop there are usually none, and after a " +
  "crash those of up to a minute";

/**
 * Reconstructs the state, and passes it to `read`. It tries the state file as it is, then a state rebuilt from the
 * whole log, and last the rows that can be salvaged from the file.
 * @param read verifies the state. The working copies are deleted afterwards to free space, so only files that it keeps
 * open remain readable
 */
export async function withOldState<Result>(
  task: OldStateTask,
  read: (machine: KeyValueStateMachine, log: LogState | undefined) => Promise<Result>,
): Promise<Result> {
  const { directory, losses } = task;
  const copies = dataPaths(task.copies);
  const files = await storeFiles(directory);
  const copy = (start: string) =>
    copyFiles(
      directory,
      task.copies,
      files.filter((path) => path.startsWith(start)),
    );
  await copy("log/");
  const log = await openOldLog(task);
  const attempt = async (replay: "exact" | "lossy" | "none"): Promise<Result> => {
    let machine: KeyValueStateMachine | undefined;
    try {
      const state = await openSqliteStateMachine({
        directory: copies.state,
        isCallerTrusted: true,
        ...(log && replay === "exact" && { log }),
      });
      if (state.kind === "fault") throw faultError(state.fault);
      machine = state.machine;
      return await read(machine, replay === "none" ? undefined : await applyRest(task, log, machine, replay));
    } finally {
      await machine?.close();
      for (const name of [...stateFileNames(copies.state), "state.damage"]) {
        await rm(join(copies.state, name), { force: true });
      }
    }
  };
  try {
    // The marker file `state.damage` is not copied, because the copy would then refuse all reads.
    await copy(STATE_PATH);
    return await attempt("exact").catch(async (error: unknown) => {
      if (!AspenError.isCode(error, "corrupt")) throw error;
      losses.notes.push(`the state cannot be used as it is: ${error.message}`);
      const mark = await ifPresent(readFile(join(directory, "state/state.damage"), "utf8"));
      if (log?.state.purged.index === 0 && mark?.endsWith(FINAL_DAMAGE) !== true) return attempt("exact");
      await copy(STATE_PATH);
      return attempt((await salvageCopy(task)) ? "lossy" : "none");
    });
  } finally {
    await log?.close();
    await rm(copies.log, { recursive: true, force: true });
  }
}

/**
 * Opens the copy of the log, or returns `undefined` if it is damaged or missing. An intact log of another node is an
 * error.
 */
async function openOldLog({ copies, record, losses }: OldStateTask): Promise<LogStore | undefined> {
  const directory = dataPaths(copies).log;
  const logStore = logStoreOf(record);
  try {
    return await openNodeLog({ directory, logStore, storeId: record.storeId, mustExist: true });
  } catch (error) {
    const found = AspenError.isCode(error, "corrupt")
      ? (await examineNodeLog(logStore, { directory })).kind
      : undefined;
    if (found !== "damaged" && found !== "missing") throw error;
    losses.notes.push(`the log is ${found}`);
    return undefined;
  }
}

/**
 * Replaces the copy of the state by one built from its readable rows.
 * @returns whether the last applied log index survived
 */
async function salvageCopy({ directory, copies, losses: { notes, keys } }: OldStateTask): Promise<boolean> {
  const path = join(copies, STATE_PATH);
  const salvaged = join(copies, "salvaged");
  const { state } = dataPaths(copies);
  foldWal(path);
  const [first] = stateRecords(copies);
  if (first === undefined) {
    const remedy = "restore a backup into another directory; the writes since that backup are lost";
    throw new AspenError("corrupt", `nothing is left of ${join(directory, STATE_PATH)}: ${remedy}`);
  }
  const { lostKeys, correctedKeys, ranges, hasPosition } = salvageState(salvaged, () => stateRecords(copies));
  for (const name of stateFileNames(state)) await rm(join(state, name), { force: true });
  await renameOver(salvaged, path);
  for (const key of lostKeys) keys.push(key);
  for (const key of correctedKeys) notes.push(`a flipped bit in the value of ${JSON.stringify(key)} was corrected`);
  for (const { lower, upper, lostCount } of ranges) {
    const range = `keys from ${JSON.stringify(lower)} to ${upper === undefined ? "the last one" : JSON.stringify(upper)}`;
    notes.push(
      lostCount === undefined
        ? `the ${range} could not be counted: check them`
        : `${lostCount} ${range} are lost with their names`,
    );
  }
  if (!hasPosition) notes.push(`the state has lost its place in the log, so ${UNSTORED}`);
  return hasPosition;
}

/**
 * Applies all remaining log entries to the state, even those that this node does not know to be committed. An
 * acknowledged write may be among them, and no other node is left that could have decided otherwise.
 */
async function applyRest(
  { copies, losses: { notes }, signal }: OldStateTask,
  log: LogStore | undefined,
  machine: KeyValueStateMachine,
  replay: "exact" | "lossy",
): Promise<LogState | undefined> {
  const applied = (): LogId => machine.appliedState.lastApplied;
  const start = applied().index;
  const { state, entries } = log
    ? { state: log.state, entries: entriesAfter(log, start) }
    : await salvageSegments(dataPaths(copies).log, start);
  const apply = async (entry: LogEntry): Promise<void> => {
    if (entry.index % ENTRIES_PER_YIELD === 0) await setImmediate();
    signal?.throwIfAborted();
    const outcome = await machine.apply([entry]);
    if (outcome.kind !== "applied") throw faultError(outcome.fault);
    const [result] = outcome.results;
    const results = result?.kind === "batch" ? result.results : [result];
    if (replay === "lossy" && results.some((each) => each?.kind === "sessionExpired")) {
      notes.push(`log entry ${entry.index} is lost with its session`);
    }
  };
  let repeated: Set<string> | undefined;
  const skipThrough = async (last: LogIndex): Promise<void> => {
    const lack = `the log entries ${applied().index + 1} to ${last} are lost`;
    if (replay === "exact" || last - start > LOST_ENTRIES_MAX) throw new AspenError("corrupt", lack);
    notes.push(`${lack}: the keys that they wrote have earlier values, and later conditions may turn out differently`);
    repeated ??= new Set();
    while (applied().index < last) {
      await apply({ ...applied(), index: applied().index + 1, payload: { kind: "blank" } });
    }
  };
  for (const entry of entries) {
    if (entry.index > applied().index + 1) await skipThrough(entry.index - 1);
    await apply(repeated === undefined ? entry : withoutSession(entry, repeated));
  }
  if (state === undefined) notes.push(`the end of the log cannot be read, so ${UNSTORED}`);
  else if (state.last.index > applied().index) await skipThrough(state.last.index);
  return state;
}

function* entriesAfter(log: LogStore, index: LogIndex): Generator<LogEntry> {
  const { purged, last } = log.state;
  for (let next = Math.max(index, purged.index) + 1; next <= last.index;) {
    const read = log.read(next, last.index + 1, READ_BYTES);
    if (read.kind === "fault") throw faultError(read.fault);
    assert(read.kind === "entries", "nothing purges the copy of the log");
    yield* read.entries;
    next += read.entries.length;
  }
}

/**
 * Removes the session from an entry's commands, because a lost entry may have opened that session, and the state
 * machine would refuse them. Retried writes are then deduplicated here, by `seen`.
 */
function withoutSession(entry: LogEntry, seen: Set<string>): LogEntry {
  if (entry.payload.kind !== "command") return entry;
  const commands = commandsOfEntry(entry.payload.command).flatMap((bytes) => {
    const { session, ...command } = decodeLogCommand(bytes);
    if (session === undefined) return command;
    const name = `${session.sessionId} ${session.sequence}`;
    if (seen.has(name) || command.action.kind === "closeSession") return [];
    seen.add(name);
    return command;
  });
  const [first] = commands;
  if (first === undefined) return { ...entry, payload: { kind: "blank" } };
  const parts = commands.map((each) => ({ kind: "cells", bytes: logCommandCells(each) }) as const);
  const command = commands.length === 1 ? encodeLogCommand(first) : encodeLogBatch(parts, first.logTimeMs);
  return { ...entry, payload: { kind: "command", command } };
}
