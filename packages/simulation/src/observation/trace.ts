import { createHash } from "node:crypto";

/** What an event of a run is about. */
export type TraceKind =
  /** A process starts, ends, is paused or resumed. */
  | "life"
  /** A node changes its role in consensus. */
  | "role"
  /** The node's own log messages. */
  | "log"
  | "fault"
  | "operator"
  | "call"
  | "watch"
  | "verdict";

/** One event of a run, at its virtual time in microseconds. */
export interface TraceLine {
  readonly atUs: number;
  readonly kind: TraceKind;
  /** The node, client, fault or checker that the line is about. */
  readonly who: string;
  readonly text: string;
}

/** A checker found something that must never happen, or that did not happen in time. */
export interface Violation {
  /** The name of the checker. */
  readonly checker: string;
  readonly message: string;
  /** The stack of the error. It is not part of the trace, because it contains paths of this machine. */
  readonly stack?: string;
  readonly atUs: number;
}

const CHUNK_LINES = 256;

/**
 * The events of a run, line by line. Two runs have the same hash only if they did the same things at the same times.
 */
export class Trace {
  readonly #hash = createHash("sha256");
  readonly #nowUs: () => number;
  readonly #onLine: ((line: TraceLine) => void) | undefined;
  #unhashed: string[] = [];

  constructor(nowUs: () => number, onLine?: (line: TraceLine) => void) {
    this.#nowUs = nowUs;
    this.#onLine = onLine;
  }

  note(kind: TraceKind, who: string, text: string): void {
    const line: TraceLine = { atUs: this.#nowUs(), kind, who, text };
    this.#onLine?.(line);
    this.#unhashed.push(traceText(line));
    if (this.#unhashed.length >= CHUNK_LINES) this.#hashChunk();
  }

  /** Ends the trace and returns its hash. `eventCount` counts all simulated events, also those that left no line. */
  digest(eventCount: number): string {
    this.#unhashed.push(String(eventCount));
    this.#hashChunk();
    return this.#hash.digest("hex");
  }

  #hashChunk(): void {
    this.#hash.update(this.#unhashed.join("\n") + "\n");
    this.#unhashed = [];
  }
}

/** Formats an event as one line, which starts with its virtual time in seconds. */
export function traceText({ atUs, kind, who, text }: TraceLine): string {
  return `${(atUs / 1_000_000).toFixed(6).padStart(11)} ${who.padEnd(9)} ${kind.padEnd(8)} ${text}`;
}
