import type { CallOptions } from "@aspenjs/kv";
import { AspenError } from "@aspenjs/runtime";
import { sleep, utf8ByteLength } from "@aspenjs/runtime/internal";
import { limits } from "../limits.ts";
import { valueOfJson } from "../machine/json.ts";
import { encodeEntry, type Submission } from "../wire/entry.ts";
import type { Outcome, Session } from "../wire/snapshot.ts";
import { watchCall, withOutcome, type CallDeps } from "./call.ts";
import type { Proposer } from "./proposer.ts";

export interface SubmitterDeps extends CallDeps {
  readonly nodeId: number;
  readonly session: string;
  readonly proposer: Pick<Proposer, "isReady" | "propose">;
  /** Tries once to bring the local state up to date with the leader. */
  readonly catchUp: () => Promise<unknown>;
  readonly onFailed: (error: unknown) => void;
}

interface Call extends Submission {
  readonly byteLength: number;
  /** Whether the command may have reached the log of some node, so that its outcome is unknown if the call fails. */
  isSent: boolean;
  readonly settle: (outcome: Outcome | AspenError) => void;
}

interface Batch {
  readonly sequence: number;
  readonly calls: readonly Call[];
  readonly onApplied: () => void;
}

/**
 * Sends the commands of this node in numbered batches, one at a time, and repeats each until the local state has applied
 * it. That keeps their order, and lets the commands of many callers share one log entry.
 */
export class Submitter {
  readonly #deps: SubmitterDeps;
  /** All unsettled calls, including those of the batch under way, in the order in which they were made. */
  readonly #calls = new Set<Call>();
  #byteLength = 0;
  #sequence = 0;
  #batch: Batch | undefined;
  #isRunning = false;

  constructor(deps: SubmitterDeps) {
    this.#deps = deps;
  }

  /**
   * Queues a command, and resolves with its result once this node has applied it.
   * @throws AspenError synchronously, if the command is refused before it is queued
   */
  submit({ command, id }: Submission, options: CallOptions): Promise<unknown> {
    const byteLength = utf8ByteLength(command) + utf8ByteLength(id ?? "");
    if (this.#calls.size >= limits.waitingCommandsMax || this.#byteLength + byteLength > limits.waitingBytesMax) {
      throw new AspenError("resource_exhausted", "too many commands wait: await some before you submit more");
    }
    const { promise, resolve, reject } = Promise.withResolvers<unknown>();
    const settle = (outcome: Outcome | AspenError): void => {
      if (!this.#calls.delete(call)) return;
      this.#byteLength -= byteLength;
      unwatch();
      if (outcome instanceof AspenError) reject(withOutcome(outcome, call.isSent ? "unknown" : "not_applied"));
      else if (outcome.kind === "applied") resolve(valueOfJson(outcome.text));
      else reject(errorOf(outcome));
    };
    const unwatch = watchCall(this.#deps, options, settle);
    const call: Call = { command, id, byteLength, isSent: false, settle };
    this.#calls.add(call);
    this.#byteLength += byteLength;
    if (!this.#isRunning) this.#run().catch(this.#deps.onFailed);
    return promise;
  }

  /**
   * Settles the calls of the current batch, once the local state has applied that batch or received it in a snapshot.
   */
  noteApplied({ session, sequence, outcomes }: Session): void {
    const batch = this.#batch;
    if (session !== this.#deps.session || sequence !== batch?.sequence) return;
    this.#batch = undefined;
    for (const [position, outcome] of outcomes.entries()) batch.calls[position]?.settle(outcome);
    batch.onApplied();
  }

  async #run(): Promise<void> {
    const { proposer, clock, stopped } = this.#deps;
    this.#isRunning = true;
    // Yield once, so that the other calls made in the same turn join the first batch.
    await Promise.resolve();
    while (this.#calls.size > 0) {
      const isApplied = proposer.isReady && (await this.#send(this.#nextCalls()));
      if (!isApplied) await sleep(clock, limits.retryMs, stopped);
    }
    this.#isRunning = false;
  }

  #nextCalls(): readonly Call[] {
    const calls: Call[] = [];
    let byteLength = 0;
    for (const call of this.#calls) {
      byteLength += call.byteLength;
      if (calls.length === limits.batchCommandsMax || (calls.length > 0 && byteLength > limits.batchBytesMax)) break;
      calls.push(call);
    }
    return calls;
  }

  /**
   * Sends one batch until it is applied, and returns `false` if the first attempt was refused outright. Once an attempt
   * may have reached a log, only the same batch may be repeated. The batch is dropped when all of its callers have
   * given up. That is safe, because the next batch has a higher number, so the dropped one cannot be applied after it.
   */
  async #send(calls: readonly Call[]): Promise<boolean> {
    const { nodeId, session, proposer, catchUp, clock, stopped } = this.#deps;
    this.#sequence += 1;
    const sequence = this.#sequence;
    const entry = encodeEntry({ kind: "batch", nodeId, session, sequence, submissions: calls });
    const applied = Promise.withResolvers<"applied">();
    this.#batch = { sequence, calls, onApplied: () => applied.resolve("applied") };
    for (const call of calls) call.isSent = true;
    let answer = await Promise.race([applied.promise, proposer.propose(entry)]);
    if (answer === "refused") {
      for (const call of calls) call.isSent = false;
      return false;
    }
    while (this.#batch !== undefined && calls.some((call) => this.#calls.has(call))) {
      // After the commit, catch up with the leader at once. A follower would otherwise learn of the commit only with
      // the next heartbeat.
      const isCurrent = answer === "committed" && (await Promise.race([applied.promise, catchUp()]));
      if (!isCurrent) await sleep(clock, limits.retryMs, stopped);
      if (answer !== "committed" && this.#batch !== undefined) {
        answer = await Promise.race([applied.promise, proposer.propose(entry)]);
      } else if (isCurrent === true && this.#batch !== undefined) {
        throw new AspenError("conflict", "another node has taken the place of this one: restart it");
      }
    }
    return true;
  }
}

function errorOf({ kind, text, cause }: Outcome): AspenError {
  if (kind === "forgotten") {
    const message =
      "the command was applied, but its result was too large for the snapshot that this node has received";
    return new AspenError("compacted", message, { details: { outcome: "applied" } });
  }
  const refusal =
    kind === "conflict"
      ? new AspenError("conflict", "this id was used for another command: give each command an id of its own")
      : new AspenError("invalid_request", `apply failed: ${text}`, { cause });
  return withOutcome(refusal, "not_applied");
}
