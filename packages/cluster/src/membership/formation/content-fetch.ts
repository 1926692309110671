import { sleep } from "@aspenjs/runtime/internal";
import type { Needs } from "../../foundation/feature.ts";
import { limits } from "../../limits.ts";
import { asAspenError } from "../../tasks/background-faults.ts";
import type { MemberContent } from "../changes/member-content.ts";
import { timing } from "./timing.ts";

/** Whether this node has the large values and documents that it must store. */
export type ContentState =
  | { readonly kind: "fetching"; readonly reason: string }
  /** The fetch has failed so often that the node no longer waits for it. It keeps trying. */
  | { readonly kind: "failing" }
  | { readonly kind: "complete" };

export interface ContentFetchDeps extends Needs<"raft" | "clock" | "logger"> {
  readonly content: Pick<MemberContent, "fetch">;
  readonly signal: AbortSignal;
}

const CATCHING_UP = "this node catches up with the other members";
const FAILURES_MAX = 10;

/** Fetches what a node lacks after its start, and tries again until it has all. */
export class ContentFetch {
  state: ContentState = { kind: "fetching", reason: CATCHING_UP };
  readonly #deps: ContentFetchDeps;
  #hasStarted = false;

  constructor(deps: ContentFetchDeps) {
    this.#deps = deps;
  }

  /**
   * Starts the fetch. Only the first call has an effect.
   * @param mayFail whether to stop waiting after repeated failures. A member whose disk is full or damaged must still
   * open, so that its application can do something about that.
   */
  start({ mayFail }: { readonly mayFail: boolean }): void {
    if (!this.#hasStarted) void this.#run(mayFail);
    this.#hasStarted = true;
  }

  async #run(mayFail: boolean): Promise<void> {
    const { raft, clock, logger, signal } = this.#deps;
    let failureCount = 0;
    for (let pauseMs = 2 * limits.pollMs; !signal.aborted; pauseMs = Math.min(2 * pauseMs, limits.blobKeepMs)) {
      const failure = await this.#catchUp().then(() => undefined, asAspenError);
      if (failure === undefined) return void (this.state = { kind: "complete" });
      this.#noteProgress(failure.message);
      if (raft.view.leader !== undefined && (failureCount += 1) === FAILURES_MAX) {
        logger.log("warn", "this node lacks large values or documents", { reason: failure.message });
        if (mayFail) this.state = { kind: "failing" };
      }
      await sleep(clock, pauseMs, signal);
    }
  }

  /**
   * A pass fetches what existed when it began, and on a slow link much is written meanwhile. So passes follow each
   * other until one is short. If they do not get shorter, the link is too slow for the writes, and more passes would
   * not help.
   */
  async #catchUp(): Promise<void> {
    const { content, clock, signal } = this.#deps;
    const onLeft = (count: number): void =>
      this.#noteProgress(`about ${Number(count.toPrecision(1))} large values are left`);
    for (let lastMs = Infinity; ;) {
      const startMs = clock.nowMs();
      await content.fetch({ signal, onLeft });
      const tookMs = clock.nowMs() - startMs;
      if (tookMs < timing.shortFetchMs || tookMs >= lastMs) return;
      lastMs = tookMs;
    }
  }

  #noteProgress(progress: string): void {
    if (this.state.kind === "fetching") this.state = { kind: "fetching", reason: `${CATCHING_UP}: ${progress}` };
  }
}
