import type { AspenClient } from "@aspenjs/client";
import type { Clock, Logger, LogLevel } from "@aspenjs/runtime";

/** How time passes in a store in memory, and what its clients report. */
export interface OpenMemoryOptions {
  /** The date at which the clock starts, in milliseconds since 1970. Default: now. */
  readonly wallStartMs?: number | undefined;
  /**
   * Whether the clock follows real time, as in a real cluster. By default it stands still until the test advances it.
   */
  readonly realTime?: boolean | undefined;
  /** Receives the log of the clients, and failed jobs. `console` and a pino logger work too. */
  readonly logger?: Logger | Record<LogLevel, (...parts: never[]) => void> | undefined;
  /** Whether calls and jobs make spans in the OpenTelemetry SDK that the application registers. Default: `false`. */
  readonly tracing?: boolean | undefined;
}

/** The rights and the default deadline of a further client of a store in memory. */
export interface MemoryConnectOptions {
  /** A ticket from `issueTicket` of the same store. By default the client has all rights. */
  readonly ticket?: string | undefined;
  /** The deadline of every call that has none of its own. Default 10,000. */
  readonly deadlineMs?: number | undefined;
}

/** The time of a store in memory and of all its clients: lifetimes, leases, delays, schedules and tickets follow it. */
export interface MemoryClock extends Clock {
  /**
   * Moves the clock forward. Timers and expiries run in order, and the calls that each causes end before the next one
   * runs. When it resolves, watches and mirrors have seen what has expired. It waits up to a second for the real I/O
   * of each job handler or step. With `realTime`, it only waits for the duration.
   * @throws AspenError `invalid_request` if the duration is negative or no finite number
   */
  advance(durationMs: number): Promise<void>;
}

/** A client of a store in memory. Closing the one that `openMemory` returned ends the store and closes the others. */
export interface MemoryClient extends AspenClient {
  readonly clock: MemoryClock;
  /** Connects another client to the same store, to stand for another process. */
  connect(options?: MemoryConnectOptions): Promise<MemoryClient>;
  /**
   * Cuts this client off, as a network failure or a crash does. Its leases are no longer renewed, and its calls wait
   * until their deadlines.
   */
  disconnect(): void;
  /** Ends a `disconnect`. Resolves when the client's waiting calls have been repeated and its watches have caught up. */
  reconnect(): Promise<void>;
}
