/**
 * A model of a lone node of `open` around the real `ProposalQueue`, in virtual time. The program's thread, the disk and
 * the state machine each do one thing at a time. The program sends the puts of its callers in parts of 32.
 */
import { createVirtualClock } from "@aspenjs/runtime/deterministic";
import { ProposalQueue } from "../src/node/pending/proposal-queue.ts";

const PART_PUTS = 32;
const PUT_BYTES = 300;

export interface Load {
  readonly callers: number;
  readonly rounds: number;
  readonly syncMs: number;
  /** What the queue is told about the disk. */
  readonly slowSyncMs: number;
  /** The CPU time of a put, in the program and again in the state machine. */
  readonly putMs: number;
}

/** Each caller makes one put in each round. Returns the syncs and the duration of an average round. */
export async function runLoad({ callers, rounds, syncMs, slowSyncMs, putMs }: Load) {
  const clock = createVirtualClock();
  const queue = new ProposalQueue(clock, step, () => slowSyncMs);
  const [inProgram, inMachine] = [createThread(), createThread()];
  const unsynced: number[] = [];
  let [unsent, lastIndex, applied, syncCount, endMs] = [callers * rounds, 0, 0, 0, 0];
  let isSyncing = false;

  function createThread() {
    let freeMs = 0;
    return (puts: number, onDone: () => void): void => {
      freeMs = Math.max(freeMs, clock.nowMs()) + puts * putMs;
      clock.setTimer(freeMs - clock.nowMs(), onDone);
    };
  }
  function send(putsMax: number): void {
    for (let left = Math.min(putsMax, unsent); left > 0; left -= PART_PUTS) {
      const puts = Math.min(left, PART_PUTS);
      unsent -= puts;
      inProgram(puts, () => {
        // The token of a command is its number of puts.
        queue.push(puts, {
          byteLength: puts * PUT_BYTES,
          isPipelined: puts === PART_PUTS,
          seal: () => new Uint8Array(),
        });
        step();
      });
    }
  }
  function step(): void {
    for (const { token } of queue.take(applied, true)) {
      unsynced.push(token);
      queue.notePlaced((lastIndex += 1));
    }
    if (isSyncing || unsynced.length === 0) return;
    const [puts, index] = [unsynced.splice(0).reduce((sum, each) => sum + each), lastIndex];
    isSyncing = true;
    syncCount += 1;
    clock.setTimer(syncMs, () => {
      isSyncing = false;
      step();
      inMachine(puts, () => {
        queue.noteApplied((applied = index));
        endMs = clock.nowMs();
        send(puts);
        step();
      });
    });
  }

  send(callers);
  await clock.advance(60_000);
  return { syncs: syncCount / rounds, roundMs: endMs / rounds };
}
