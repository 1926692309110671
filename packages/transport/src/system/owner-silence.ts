/**
 * Notices that the process which runs the node of a directory has stopped answering, as after Ctrl-Z. The system still accepts
 * connections for such a process and keeps its lock, so no other process can take over.
 */
import type { Socket } from "node:net";
import type { Duplex } from "node:stream";
import { AspenError } from "@aspenjs/runtime";

/**
 * Silence is counted in timer ticks of this length, and not in elapsed time, so that a pause of this process is not
 * blamed on the other process.
 */
export const SILENCE_TICK_MS = 500;
/**
 * The process counts as silent after this many ticks without bytes. Even an idle session receives a pong in every
 * second tick.
 */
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

  /** The error that describes the silent process, or `undefined` while the process answers. */
  get error(): AspenError | undefined {
    return this.#state.kind === "answering" ? undefined : this.#state.error;
  }

  noteSilent(error: AspenError): void {
    this.#state = { kind: this.#state.kind === "reported" ? "reported" : "silent", error };
  }

  /** Records that the silence is over, because the process has answered or is gone. */
  noteOver(): void {
    this.#state = { kind: "answering" };
  }

  /**
   * Registers a socket that leads to another process, so that `watch` can observe it.
   * @param error the error to report if that process is silent; it names the process
   */
  add(socket: Socket, error: AspenError): void {
    this.#owners.set(socket, { socket, error });
  }

  /**
   * Watches a stream for silence. Call it only while bytes are expected on the stream. Streams that were not passed to
   * `add` are ignored, because they lead to a node in this process.
   * @returns a function that stops watching; the end of the stream stops it too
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
