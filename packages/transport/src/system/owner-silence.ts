/**
 * Notices that the process which runs the node of a directory has stopped answering, as after Ctrl-Z. The system still accepts
 * connections for such a process and keeps its lock, so no other process can take over.
 */
import type { Socket } from "node:net";
import type { Duplex } from "node:stream";
import { AspenError } from "@aspenjs/api";

/** Silence is counted in ticks, so that a pause of this process does not count as one of the other. */
export const SILENCE_TICK_MS = 500;
/** An idle session has an answer to a ping in every second tick. */
const SILENT_TICKS_MIN = 4;

type State = { readonly kind: "answering" } | { readonly kind: "silent" | "reported"; readonly error: AspenError };

export class OwnerSilence {
  readonly #report: (error: AspenError) => void;
  readonly #reportAfterMs: number;
  readonly #owners = new WeakMap<Duplex, { readonly socket: Socket; readonly error: AspenError }>();
  #state: State = { kind: "answering" };

  /** @param report called once for each silence of at least `reportAfterMs` */
  constructor(report: (error: AspenError) => void = () => {}, reportAfterMs = 0) {
    this.#report = report;
    this.#reportAfterMs = reportAfterMs;
  }

  /** Defined while the process does not answer. */
  get error(): AspenError | undefined {
    return this.#state.kind === "answering" ? undefined : this.#state.error;
  }

  noteSilent(error: AspenError): void {
    this.#state = { kind: this.#state.kind === "reported" ? "reported" : "silent", error };
  }

  /** The process has answered, or is gone. */
  noteOver(): void {
    this.#state = { kind: "answering" };
  }

  /** @param error says who is at the other end of the socket */
  add(socket: Socket, error: AspenError): void {
    this.#owners.set(socket, { socket, error });
  }

  /**
   * Call it while bytes are due on the stream. It ignores streams that were not added, which lead to a node of this process.
   * @returns a function that ends the watch, as the end of the stream does
   */
  watch(stream: Duplex): () => void {
    const owner = this.#owners.get(stream);
    if (owner === undefined) return () => {};
    const { socket, error } = owner;
    let bytesRead = socket.bytesRead;
    let silentTicks = 0;
    const timer = setInterval(() => {
      silentTicks = socket.bytesRead === bytesRead ? silentTicks + 1 : 0;
      bytesRead = socket.bytesRead;
      if (silentTicks === 0) this.noteOver();
      if (silentTicks < SILENT_TICKS_MIN) return;
      this.noteSilent(error);
      if (this.#state.kind === "reported" || silentTicks * SILENCE_TICK_MS < this.#reportAfterMs) return;
      this.#state = { kind: "reported", error };
      this.#report(error);
    }, SILENCE_TICK_MS).unref();
    const stop = (): void => clearInterval(timer);
    socket.once("close", stop);
    return stop;
  }
}

export function silentOwnerError(directory: string, pid: number): AspenError {
  const problem = `process ${pid} has opened ${directory} and does not answer`;
  const remedy = "It may be suspended, as by Ctrl-Z or a debugger: let it continue, or end it";
  return new AspenError("unavailable", `${problem}. ${remedy}`, { details: { silentPid: pid } });
}
