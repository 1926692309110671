import type { PeerId } from "@aspenjs/ports";
import { assert } from "@aspenjs/runtime/internal";
import type { LinkReceiver, SessionLink } from "@aspenjs/transport";
import type { SimulatedProcess } from "../machine/simulated-process.ts";
import type { PipeItem, VirtualPipe } from "./virtual-pipe.ts";

type LinkState =
  | { readonly kind: "created" }
  | { readonly kind: "attached"; readonly receiver: LinkReceiver }
  | { readonly kind: "closed" };

/** One end of a connection. */
export class VirtualLink implements SessionLink {
  readonly peerId: PeerId;
  readonly isDialer: boolean;
  readonly #process: SimulatedProcess;
  readonly #outgoing: VirtualPipe;
  readonly #incoming: VirtualPipe;
  readonly #onClosed: () => void;
  #state: LinkState = { kind: "created" };
  #isForgotten = false;

  constructor(init: {
    readonly peerId: PeerId;
    readonly isDialer: boolean;
    readonly process: SimulatedProcess;
    readonly outgoing: VirtualPipe;
    readonly incoming: VirtualPipe;
    readonly onClosed: () => void;
  }) {
    this.peerId = init.peerId;
    this.isDialer = init.isDialer;
    this.#process = init.process;
    this.#outgoing = init.outgoing;
    this.#incoming = init.incoming;
    this.#onClosed = init.onClosed;
  }

  get isClosed(): boolean {
    return this.#state.kind === "closed";
  }

  /** Whether the machine of this end has restarted, and therefore answers data for the old connection with a reset. */
  get isForgotten(): boolean {
    return this.#isForgotten;
  }

  forget(): void {
    this.#isForgotten = this.isClosed;
  }

  attach(receiver: LinkReceiver): void {
    if (this.#state.kind === "closed") {
      receiver.onClosed();
      return;
    }
    assert(this.#state.kind === "created", "a link has one receiver");
    this.#state = { kind: "attached", receiver };
    this.#outgoing.onWritable(() => {
      if (this.#state.kind === "attached") receiver.onWritable();
    });
    this.#incoming.receive((item) => this.#receive(item, receiver));
  }

  write(bytes: Uint8Array): boolean {
    if (this.#state.kind === "closed" || !this.#process.operate()) return false;
    return this.#outgoing.write(bytes);
  }

  close(): void {
    if (this.#state.kind === "closed" || !this.#process.operate()) return;
    this.#close();
    this.#outgoing.end();
  }

  /** Closes this end because the connection has broken, and notifies its receiver at once. */
  lose(): void {
    const state = this.#state;
    if (state.kind === "closed") return;
    this.#close();
    this.#outgoing.reset();
    if (state.kind === "attached") state.receiver.onClosed();
  }

  /** The process of this end has died. Its operating system resets the connection, unless the machine is down too. */
  abandon(isReset: boolean): void {
    if (this.#state.kind === "closed") return;
    this.#close();
    if (isReset) this.#outgoing.reset();
  }

  #close(): void {
    this.#state = { kind: "closed" };
    this.#incoming.close();
    this.#onClosed();
  }

  #receive(item: PipeItem, receiver: LinkReceiver): void {
    if (this.#state.kind !== "attached") return;
    if (item.kind === "bytes") receiver.onData(item.bytes);
    else this.lose();
  }
}
