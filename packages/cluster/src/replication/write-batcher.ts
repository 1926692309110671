/**
 * Puts the writes that arrive in one turn of the event loop into one log entry. Every entry costs each node a row in its log,
 * a hash, and a place in several tables and messages, which together is more than a small write costs to apply.
 *
 * Invariants
 * KWB1  Commands reach consensus in the order in which they were given.
 * KWB2  A write never waits for another one to arrive: the batch ends with the turn.
 * KWB3  A write gets the result that it would get in an entry of its own.
 */
import { AspenError, type Clock, type CommandResult } from "@aspenjs/api";
import { encodeLogBatch, stampLogCommand } from "@aspenjs/protocol/internal";
import type { RaftNode } from "@aspenjs/raft";
import { assert, BatchScheduler } from "@aspenjs/runtime/internal";
import { BATCH_WEIGHT_MAX } from "./batch-weight.ts";
import type { LogClock } from "./log-clock.ts";

export interface WriteBatcherDeps {
  readonly raft: Pick<RaftNode<CommandResult>, "propose">;
  readonly logClock: LogClock;
  readonly clock: Pick<Clock, "defer" | "soon">;
}

interface WaitingWrite {
  readonly cells: Uint8Array;
  readonly resolve: (result: CommandResult) => void;
  readonly reject: (error: unknown) => void;
}

/** Beyond this size, the bytes of an entry cost much more than the entry itself. */
const BATCH_BYTES_MAX = 128 * 1_024;

/** All methods take the cells of a command, as `logCommandCells` makes them, and reject as `RaftNode.propose` does. */
export class WriteBatcher {
  readonly #deps: WriteBatcherDeps;
  readonly #scheduler: BatchScheduler;
  #waiting: WaitingWrite[] = [];
  #byteLength = 0;
  #weight = 0;

  constructor(deps: WriteBatcherDeps) {
    this.#deps = deps;
    this.#scheduler = new BatchScheduler(deps.clock, () => this.#proposeWaiting());
  }

  /** Gives the command an entry of its own. */
  proposeAlone(cells: Uint8Array): Promise<CommandResult> {
    this.#proposeWaiting();
    const { raft, logClock } = this.#deps;
    // A command may wait for its place in the log, and gets the log time of that moment.
    return raft.propose({ byteLength: cells.byteLength, seal: () => stampLogCommand(cells, logClock.nowMs()) });
  }

  /** Call it only for a write, and only at the write level of batches. @param weight from `batchWeightOf` */
  proposeBatched(cells: Uint8Array, weight: number): Promise<CommandResult> {
    if (weight > BATCH_WEIGHT_MAX || cells.byteLength > BATCH_BYTES_MAX) return this.proposeAlone(cells);
    if (this.#weight + weight > BATCH_WEIGHT_MAX || this.#byteLength + cells.byteLength > BATCH_BYTES_MAX) {
      this.#proposeWaiting();
    }
    this.#weight += weight;
    this.#byteLength += cells.byteLength;
    this.#scheduler.schedule();
    return new Promise((resolve, reject) => void this.#waiting.push({ cells, resolve, reject }));
  }

  #proposeWaiting(): void {
    const writes = this.#waiting;
    if (writes.length === 0) return;
    const byteLength = this.#byteLength;
    this.#waiting = [];
    this.#byteLength = 0;
    this.#weight = 0;
    if (writes.length === 1) return this.#proposeEach(writes);
    const { raft, logClock } = this.#deps;
    const cells = writes.map((write) => write.cells);
    raft.propose({ byteLength, seal: () => encodeLogBatch(cells, logClock.nowMs()) }).then(
      (result) => answer(writes, result),
      (error: unknown) => {
        if (isRefusedForDamage(error)) this.#proposeEach(writes);
        else for (const { reject } of writes) reject(error);
      },
    );
  }

  #proposeEach(writes: readonly WaitingWrite[]): void {
    for (const { cells, resolve, reject } of writes) this.proposeAlone(cells).then(resolve, reject);
  }
}

function answer(writes: readonly WaitingWrite[], batch: CommandResult): void {
  assert(batch.kind === "batch" && batch.results.length === writes.length, "a batch has a result for each write");
  for (const [position, result] of batch.results.entries()) writes[position]?.resolve(result);
}

/** A lone node refuses the whole entry if one write needs a damaged part of its state. The others must not fail for that (KWB3). */
function isRefusedForDamage(error: unknown): boolean {
  return AspenError.isCode(error, "corrupt") && error.details["outcome"] === "not_applied";
}
