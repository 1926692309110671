import type { CallOptions, KeyValueStore, WriteCommand } from "@aspenjs/kv";
import type { Clock, Logger, Random } from "@aspenjs/runtime";
import { PLATFORM_CLOCK, PLATFORM_RANDOM } from "./platform.ts";
import type { Tracer } from "./tracer.ts";

/** Ends something that was built on a store. The signal aborts when the client waits for it no longer. */
export type CleanUp = (signal: AbortSignal) => Promise<void> | void;

/**
 * Job handlers finish first, while the client is still fully open. Leases are revoked last, after the work that relies on
 * them has stopped.
 */
export type CleanUpPhase = "handlers" | "work" | "leases";

/** The time that running job handlers get to finish when their client closes. */
export interface HandlerGrace {
  readonly durationMs: number;
  /** Is called when the wait for handlers begins. A node counts that wait towards its own time to stop. */
  begin(): void;
}

/** The grace of a client that runs no node. */
const HANDLER_GRACE_DEFAULT: HandlerGrace = { durationMs: 5_000, begin: () => undefined };

export function handlerGraceOf({ handlerGrace }: StoreEnvironment): HandlerGrace {
  return handlerGrace ?? HANDLER_GRACE_DEFAULT;
}

/** What leases, mirrors and locks need besides the calls of their store. */
export interface StoreEnvironment {
  readonly clock: Clock;
  /**
   * For the pause before another attempt, and for how long a call may take. It runs even while the `clock` of
   * `openMemory` stands still, so that no call hangs there.
   */
  readonly retryClock: Clock;
  readonly random: Random;
  /** The logger of the store's client. It may be missing, as for a store without a client. */
  readonly logger?: Logger | undefined;
  /** Whether the application has given the logger, which is otherwise silent. @internal */
  readonly hasLogger?: boolean | undefined;
  /** Only a client with the option `tracing` has a tracer. @internal */
  readonly tracer?: Tracer | undefined;
  /**
   * Aborts when the client leaves its current cluster for one that has replaced it. The time with one cluster is an
   * _epoch_, and each has its own signal. A client that never changes its cluster has none.
   * @internal
   */
  readonly epoch?: AbortSignal | undefined;
  /** Only a client with a node of its own has this. Read it with `handlerGraceOf`. @internal */
  readonly handlerGrace?: HandlerGrace | undefined;
  /** The client has run its clean-ups and rejects all calls, so there is no point in trying again. */
  readonly isClosed: boolean;
  /**
   * Runs the clean-up when the client closes, while its calls still work. The default phase is `work`.
   * @returns a function that removes the clean-up
   * @throws AspenError `shutting_down` if the client has begun to close
   */
  onClose(cleanUp: CleanUp, phase?: CleanUpPhase): () => void;
}

/** The environment of a store that is never closed. */
export function plainEnvironment(clock: Clock = PLATFORM_CLOCK, random: Random = PLATFORM_RANDOM): StoreEnvironment {
  return { clock, retryClock: clock, random, isClosed: false, onClose: () => () => undefined };
}

/**
 * The environment of a store that carries none, such as an application's wrapper. It is that of the system, until the
 * grant of a lease has passed through the wrapper and the store behind it has named its own. So a lease always runs on
 * its store's clock.
 */
export class WrapperEnvironment implements StoreEnvironment {
  #inner = plainEnvironment();
  readonly clock = this.#clockOf("clock");
  readonly retryClock = this.#clockOf("retryClock");
  readonly random = PLATFORM_RANDOM;
  /** The wrapper may go on with another client. */
  readonly isClosed = false;
  /** They keep the time from jumping when the clocks change. */
  readonly #offsetsMs = { clock: 0, retryClock: 0 };
  readonly #cleanUps = new Set<{ readonly register: () => () => void; remove: () => void }>();

  get logger(): Logger | undefined {
    return this.#inner.logger;
  }

  get hasLogger(): boolean | undefined {
    return this.#inner.hasLogger;
  }

  get epoch(): AbortSignal | undefined {
    return this.#inner.epoch;
  }

  get handlerGrace(): HandlerGrace | undefined {
    return this.#inner.handlerGrace;
  }

  readonly learn = (inner: StoreEnvironment): void => {
    if (inner === this.#inner || inner.isClosed) return;
    for (const name of ["clock", "retryClock"] as const) {
      this.#offsetsMs[name] = this[name].nowMs() - inner[name].nowMs();
    }
    this.#inner = inner;
    for (const cleanUp of this.#cleanUps) {
      cleanUp.remove();
      cleanUp.remove = cleanUp.register();
    }
  };

  onClose(cleanUp: CleanUp, phase?: CleanUpPhase): () => void {
    if (this.#inner.isClosed) this.learn(plainEnvironment());
    const register = (): (() => void) => this.#inner.onClose(cleanUp, phase);
    const entry = { register, remove: register() };
    this.#cleanUps.add(entry);
    return () => {
      this.#cleanUps.delete(entry);
      entry.remove();
    };
  }

  #clockOf(name: "clock" | "retryClock"): Clock {
    const still = (): Clock["still"] => this.#inner[name].still;
    return {
      ...PLATFORM_CLOCK,
      get still() {
        return still();
      },
      nowMs: () => this.#inner[name].nowMs() + this.#offsetsMs[name],
      wallMs: () => this.#inner[name].wallMs(),
      setTimer: (delayMs, callback) => this.#inner[name].setTimer(delayMs, callback),
      defer: (callback) => this.#inner[name].defer(callback),
    };
  }
}

/**
 * The key of the one member of `EnvironmentRequest`. It must be a symbol: a wrapper may copy its arguments by spreading them,
 * which keeps a symbol, or serialize or check them, which a function under a string key would break. The symbol is
 * registered, because the store behind the wrapper may come from another release of this package.
 */
const ON_ENVIRONMENT = Symbol.for("@aspenjs/api/learnEnvironment");

/** What `askingWrite` adds to the command and the options of a lease grant that passes through a user's wrapper. */
interface EnvironmentRequest {
  /** The store that grants the lease calls this with its environment, in `tellEnvironment`. */
  readonly [ON_ENVIRONMENT]?: (environment: StoreEnvironment) => void;
}

/** `store.write`. A grant asks the store behind a wrapper for its environment: in both arguments, in case one is replaced. */
export function askingWrite(
  store: Pick<KeyValueStore, "write">,
  environment: StoreEnvironment,
): KeyValueStore["write"] {
  return (command, options) => {
    if (command.kind !== "leaseGrant" || !(environment instanceof WrapperEnvironment)) {
      return store.write(command, options);
    }
    const request: EnvironmentRequest = { [ON_ENVIRONMENT]: environment.learn };
    return store.write({ ...command, ...request }, { ...options, ...request });
  };
}

/** A store that grants leases calls this for each write. */
export function tellEnvironment(
  environment: StoreEnvironment,
  command: WriteCommand & EnvironmentRequest,
  options: (CallOptions & EnvironmentRequest) | undefined,
): void {
  if (command.kind !== "leaseGrant") return;
  const onEnvironment = command[ON_ENVIRONMENT] ?? options?.[ON_ENVIRONMENT];
  onEnvironment?.(environment);
}
