import { AspenError, SILENT_LOGGER, type Clock, type Logger, type Random } from "@aspenjs/runtime";
import { sleep } from "@aspenjs/runtime/internal";
import type { CleanUp, CleanUpPhase, HandlerGrace, StoreEnvironment } from "./environment.ts";
import type { Tracer } from "./tracer.ts";

/** How long `close` waits for each phase of clean-ups. A lease that was not revoked in this time expires by itself. */
const PHASE_TIMEOUT_MS = 2_000;

export interface ClientEnvironmentOptions {
  readonly clock: Clock;
  readonly retryClock?: Clock | undefined;
  readonly random: Random;
  readonly logger?: Logger;
  readonly tracer?: Tracer | undefined;
  readonly currentEpoch?: (() => AbortSignal | undefined) | undefined;
  readonly currentGrace?: (() => HandlerGrace | undefined) | undefined;
}

/**
 * A client's clocks, random source and logger, and the clean-ups of the leases, mirrors and other objects built on its
 * store. The client runs these clean-ups before it closes its connections.
 */
export class ClientEnvironment implements StoreEnvironment {
  readonly clock: Clock;
  readonly retryClock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly hasLogger: boolean;
  readonly tracer: Tracer | undefined;
  readonly #cleanUps = { handlers: new Set<CleanUp>(), work: new Set<CleanUp>(), leases: new Set<CleanUp>() };
  readonly #currentEpoch: ClientEnvironmentOptions["currentEpoch"];
  readonly #currentGrace: ClientEnvironmentOptions["currentGrace"];
  #state: "open" | "closing" | "closed" = "open";

  constructor({
    clock,
    retryClock = clock,
    random,
    logger = SILENT_LOGGER,
    tracer,
    currentEpoch,
    currentGrace,
  }: ClientEnvironmentOptions) {
    this.clock = clock;
    this.retryClock = retryClock;
    this.random = random;
    this.logger = logger;
    this.hasLogger = logger !== SILENT_LOGGER;
    this.tracer = tracer;
    this.#currentEpoch = currentEpoch;
    this.#currentGrace = currentGrace;
  }

  get epoch(): AbortSignal | undefined {
    return this.#currentEpoch?.();
  }

  get handlerGrace(): HandlerGrace | undefined {
    return this.#currentGrace?.();
  }

  get isClosed(): boolean {
    return this.#state === "closed";
  }

  onClose(cleanUp: CleanUp, phase: CleanUpPhase = "work"): () => void {
    if (this.#state !== "open") throw new AspenError("shutting_down", "the client is closed");
    // The wrapper gives each registration its own identity, because the same function may be registered twice.
    const registered: CleanUp = (signal) => cleanUp(signal);
    this.#cleanUps[phase].add(registered);
    return () => void this.#cleanUps[phase].delete(registered);
  }

  /**
   * Stops the queue workers, and waits for their running handlers. Call it before `close`. Each worker limits that wait
   * itself. Returns `undefined` if there is no worker.
   */
  finishHandlers(): Promise<void> | undefined {
    if (this.#cleanUps.handlers.size === 0) return undefined;
    this.handlerGrace?.begin();
    return this.#run(this.#cleanUps.handlers);
  }

  /** Runs the clean-ups. Returns `undefined` if there are none, so that the client can close without delay. */
  close(): Promise<void> | undefined {
    const { work, leases } = this.#cleanUps;
    this.#state = work.size + leases.size === 0 ? "closed" : "closing";
    return this.#state === "closed" ? undefined : this.#runPhases();
  }

  async #runPhases(): Promise<void> {
    await this.#run(this.#cleanUps.work, PHASE_TIMEOUT_MS);
    await this.#run(this.#cleanUps.leases, PHASE_TIMEOUT_MS);
    this.#state = "closed";
  }

  async #run(registered: Set<CleanUp>, timeoutMs?: number): Promise<void> {
    const cleanUps = [...registered];
    registered.clear();
    if (cleanUps.length === 0) return;
    const waiting = new AbortController();
    const runs = cleanUps.map(async (cleanUp) => {
      try {
        await cleanUp(waiting.signal);
      } catch (error) {
        this.logger.log("warn", "a clean-up failed while the client closed", { error });
      }
    });
    const timeouts = timeoutMs === undefined ? [] : [sleep(this.retryClock, timeoutMs, waiting.signal)];
    await Promise.race([Promise.all(runs), ...timeouts]);
    waiting.abort(new AspenError("shutting_down", "the client was closed"));
  }
}
