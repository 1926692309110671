import type { PeerId } from "@aspenjs/ports";
import type { LinkReceiver, SessionLink } from "@aspenjs/transport";
import { limits } from "../../limits.ts";
import type { FromProcess, ToProcess } from "./messages.ts";

/** A proxy for a link that lives in the child process that runs iroh. It forwards all calls as messages. */
export class ProcessLink implements SessionLink {
  readonly peerId: PeerId;
  readonly isDialer: boolean;
  isRelayed = true;
  readonly #id: number;
  readonly #send: (message: ToProcess) => void;
  #receiver: LinkReceiver | undefined;
  #roomBytes: number = limits.linkQueueBytesMax;
  #isClosed = false;

  constructor(id: number, peerId: PeerId, send: (message: ToProcess) => void) {
    this.peerId = peerId;
    this.isDialer = id > 0;
    this.#id = id;
    this.#send = send;
  }

  attach(receiver: LinkReceiver): void {
    if (this.#isClosed) return queueMicrotask(() => receiver.onClosed());
    this.#receiver = receiver;
    this.#send({ kind: "attach", id: this.#id });
  }

  write(bytes: Uint8Array): boolean {
    if (this.#isClosed) return false;
    this.#send({ kind: "write", id: this.#id, bytes });
    this.#roomBytes -= bytes.byteLength;
    return this.#roomBytes > 0;
  }

  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#send({ kind: "close", id: this.#id });
    queueMicrotask(() => this.#receiver?.onClosed());
  }

  receive(message: FromProcess): void {
    if (message.kind === "data") {
      this.isRelayed = message.isRelayed;
      this.#receiver?.onData(message.bytes);
    } else if (message.kind === "taken") {
      const wasFull = this.#roomBytes <= 0;
      this.#roomBytes += message.countBytes;
      if (wasFull && this.#roomBytes > 0) this.#receiver?.onWritable();
    } else this.close();
  }
}
