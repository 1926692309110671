import type { ClusterController } from "@aspenjs/kv";
import type { ClusterState, NodeRecord } from "@aspenjs/ports";
import { AspenError } from "@aspenjs/runtime";
import { formatCount } from "../text/quantity.ts";
import { replacementStep, type Replacement, type ReplacementStep } from "./replacement.ts";

/** The pause between attempts to promote the successor. */
const RETRY_MS = 500;
/** After this time without progress, the successor is asked whether it still answers. */
const STALL_MS = 30_000;

/** The clock and timer of `replaceNode`, which are injected so that tests can control time. */
export interface WaitingHost {
  /** Monotonic milliseconds. */
  nowMs(): number;
  /** Resolves after this time, or when the signal is aborted. */
  wait(durationMs: number, signal: AbortSignal): Promise<void>;
}

export interface ReplaceNodeOptions {
  readonly host: WaitingHost;
  readonly cluster: ClusterController;
  readonly replacement: Replacement;
  /** The record with which to add the successor as a learner; `undefined` if it is already a member. */
  readonly record: NodeRecord | undefined;
  /** Checks whether the successor still answers. It is called when the successor has made no progress for a while. */
  readonly isSuccessorAlive: (state: ClusterState) => Promise<boolean>;
  readonly onStep: (text: string) => void;
  readonly signal: AbortSignal;
}

/** Temporary conditions: an election, another membership change, or a learner that has not caught up. */
const TEMPORARY_ERRORS = new Set(["conflict", "not_leader", "resource_exhausted", "timeout", "unavailable"]);

/**
 * Takes steps until the successor is a voter and the failed node has been removed. Retries after temporary errors while
 * the successor makes progress or still answers.
 * @throws AspenError a permanent error, or the last temporary one
 */
export async function replaceNode(options: ReplaceNodeOptions): Promise<ClusterState> {
  const { host, cluster, replacement, signal } = options;
  const noProgress = new NoProgressTimer(host);
  let state = await cluster.currentState();
  while (!signal.aborted) {
    const step = replacementStep(state.membership, replacement);
    if (step === "done") return state;
    try {
      state = await takeStep(options, step);
      noProgress.restart();
    } catch (error) {
      if (!(error instanceof AspenError) || !TEMPORARY_ERRORS.has(error.code)) throw error;
      options.onStep(waitingText(replacement, error));
      noProgress.noteLag(lagOf(error));
      if (noProgress.isExpired) {
        if (lagOf(error) === undefined || !(await options.isSuccessorAlive(state))) throw error;
        noProgress.restart();
      }
      await host.wait(RETRY_MS, signal);
      // The membership may have changed, also by a request whose answer was lost.
      state = await cluster.currentState();
    }
  }
  throw new AspenError("timeout", "interrupted", { retryable: false });
}

function takeStep(options: ReplaceNodeOptions, step: Exclude<ReplacementStep, "done">): Promise<ClusterState> {
  const { cluster, replacement, record, onStep } = options;
  const { failed, successor } = replacement;
  switch (step) {
    case "addLearner":
      if (record === undefined) {
        throw new AspenError(
          "not_found",
          `node ${successor} is not a member; add it as ID=PEERID@ADDRESS or with --node-file`,
        );
      }
      onStep(`adding node ${successor} as a learner`);
      return cluster.addLearner(record);
    case "promote":
      // One membership change both promotes the successor and removes the failed voter. The leader rejects it while the
      // successor is behind (IR1).
      return cluster.promoteLearner(successor, { replace: failed });
    case "remove":
      onStep(`removing node ${failed}`);
      return cluster.removeNode(failed);
  }
}

/** Expires when there has been no progress for a while. */
class NoProgressTimer {
  readonly #host: WaitingHost;
  #startedAtMs: number;
  #lag: number | undefined;

  constructor(host: WaitingHost) {
    this.#host = host;
    this.#startedAtMs = host.nowMs();
  }

  get isExpired(): boolean {
    return this.#host.nowMs() - this.#startedAtMs > STALL_MS;
  }

  restart(): void {
    this.#startedAtMs = this.#host.nowMs();
  }

  /** Restarts the timer if the successor's lag has changed, because that counts as progress. */
  noteLag(lag: number | undefined): void {
    if (lag !== undefined && lag !== this.#lag) this.restart();
    this.#lag = lag;
  }
}

/** Returns how many entries a learner is behind, from the error with which the leader rejected its promotion. */
function lagOf({ code, details }: AspenError): number | undefined {
  const lag = code === "conflict" ? details["lag"] : undefined;
  return typeof lag === "number" ? lag : undefined;
}

function waitingText({ successor }: Replacement, error: AspenError): string {
  const lag = lagOf(error);
  if (lag === undefined) return `waiting: ${error.message}`;
  return `node ${successor} is catching up, ${formatCount(lag)} entries to go`;
}
