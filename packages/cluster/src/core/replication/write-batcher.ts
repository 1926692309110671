/**
 * Puts the writes of one request into one log entry. Every entry costs each node a row in its log, a hash, and a place
 * in several tables and messages, which together is more than a small write costs to apply. The writes of a request
 * arrive here in several groups if some of them fail or need further checks. Waiting longer, for the requests of other
 * clients, gains nothing: their connections cost far more than their entries.
 *
 * Invariants
 * KWB1  Commands reach consensus in the order in which they were given.
 * KWB2  A write never waits for another one to arrive: the batch ends with the microtasks that are queued already.
 * KWB3  A write gets the result that it would get in an entry of its own.
 */
import type { CommandResult } from "@aspenjs/kv";
import {
  decodeBatchItems,
  encodeLogBatch,
  PIPELINED_WRITES,
  stampLogCommand,
  type BatchPart,
} from "@aspenjs/protocol/internal";
import type { RaftNode } from "@aspenjs/raft";
import { AspenError } from "@aspenjs/runtime";
import { assert } from "@aspenjs/runtime/internal";
import { BATCH_WEIGHT_MAX } from "./batch-weight.ts";
import type { LogClock } from "./log-clock.ts";

export interface WriteBatcherDeps {
  readonly raft: Pick<RaftNode<CommandResult>, "propose">;
  readonly logClock: LogClock;
}

/** The result of a write, or why it has none. */
export type WriteOutcome = CommandResult | { readonly kind: "failed"; readonly error: unknown };

/** Writes that have arrived together, and stay together. */
export interface WriteGroup extends BatchPart {
  readonly writeCount: number;
  /** The sum of `batchWeightOf` over the writes, which estimates the work of applying them. */
  readonly weight: number;
}

interface WaitingGroup {
  readonly group: WriteGroup;
  readonly resolve: (outcomes: readonly WriteOutcome[] | Promise<readonly WriteOutcome[]>) => void;
}

/**
 * The most bytes in one batch. Beyond this size, sharing an entry saves little, because the bytes cost much more than
 * the entry itself.
 */
const BATCH_BYTES_MAX = 128 * 1_024;

export function fitsBatch(weight: number, byteLength: number): boolean {
  return weight <= BATCH_WEIGHT_MAX && byteLength <= BATCH_BYTES_MAX;
}

export function failed(error: unknown): WriteOutcome {
  return { kind: "failed", error };
}

export class WriteBatcher {
  readonly #deps: WriteBatcherDeps;
  #waiting: WaitingGroup[] = [];
  #byteLength = 0;
  #weight = 0;

  constructor(deps: WriteBatcherDeps) {
    this.#deps = deps;
  }

  /**
   * Gives a command an entry of its own.
   * @param cells from `logCommandCells`
   * @throws AspenError as `RaftNode.propose`
   */
  proposeAlone(cells: Uint8Array): Promise<CommandResult> {
    this.#proposeWaiting();
    const { raft, logClock } = this.#deps;
    // The command is stamped with log time only in `seal`, when it gets its place in the log, because it may have to
    // wait for that.
    return raft.propose({ byteLength: cells.byteLength, seal: () => stampLogCommand(cells, logClock.nowMs()) });
  }

  /**
   * Adds a group of writes to the next batch, and never rejects. Call it only if all members support batches, and the
   * group fits into one.
   */
  proposeBatched(group: WriteGroup): Promise<readonly WriteOutcome[]> {
    const { weight, bytes } = group;
    assert(fitsBatch(weight, bytes.byteLength), "a group fits a batch");
    if (!fitsBatch(this.#weight + weight, this.#byteLength + bytes.byteLength)) this.#proposeWaiting();
    this.#weight += weight;
    this.#byteLength += bytes.byteLength;
    if (this.#waiting.length === 0) queueMicrotask(() => this.#proposeWaiting());
    return new Promise((resolve) => void this.#waiting.push({ group, resolve }));
  }

  #proposeWaiting(): void {
    const waiting = this.#waiting;
    if (waiting.length === 0) return;
    const byteLength = this.#byteLength;
    this.#waiting = [];
    this.#byteLength = 0;
    this.#weight = 0;
    const { raft, logClock } = this.#deps;
    const groups = waiting.map(({ group }) => group);
    const isPipelined = groups.reduce((count, { writeCount }) => count + writeCount, 0) >= PIPELINED_WRITES;
    raft.propose({ byteLength, isPipelined, seal: () => encodeLogBatch(groups, logClock.nowMs()) }).then(
      (result) => respond(waiting, result),
      (error: unknown) => {
        for (const { group, resolve } of waiting) {
          if (isRejectedForDamage(error)) resolve(this.#proposeEach(group));
          else resolve(Array.from({ length: group.writeCount }, () => failed(error)));
        }
      },
    );
  }

  #proposeEach({ kind, bytes }: WriteGroup): Promise<readonly WriteOutcome[]> {
    const writes =
      kind === "cells" ? [bytes] : decodeBatchItems(bytes).map(({ start, end }) => bytes.subarray(start, end));
    return Promise.all(writes.map((cells) => this.proposeAlone(cells).catch(failed)));
  }
}

function respond(waiting: readonly WaitingGroup[], batch: CommandResult): void {
  assert(batch.kind === "batch", "a batch has the results of its writes");
  const { results } = batch;
  let position = 0;
  for (const { group, resolve } of waiting) {
    resolve(results.slice(position, position + group.writeCount));
    position += group.writeCount;
  }
  assert(position === results.length, "a batch has a result for each write");
}

/**
 * Whether a single-node cluster has rejected a whole batch because one write needs a damaged part of its state. The
 * writes are then proposed one by one, so that each gets the result that it would get alone (KWB3).
 */
function isRejectedForDamage(error: unknown): boolean {
  return AspenError.isCode(error, "corrupt") && error.details["outcome"] === "not_applied";
}
