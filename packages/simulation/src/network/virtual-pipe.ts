import type { CancelTimer } from "@aspenjs/runtime";
import type { SimulatedProcess } from "../machine/simulated-process.ts";
import type { VirtualTime } from "../time/virtual-time.ts";
import type { Transmission } from "./network-conditions.ts";

export type PipeItem =
  | { readonly kind: "bytes"; readonly bytes: Uint8Array }
  /** Stands for bytes that were corrupted in transit, which break the connection. */
  | { readonly kind: "broken" }
  | { readonly kind: "end" };

interface ItemInTransit {
  readonly item: PipeItem;
  readonly dueUs: number;
}

interface ScheduledArrival {
  readonly cancel: CancelTimer;
}

export interface PipeRoute {
  transmit(byteLength: number): Transmission;
  isStalled(): boolean;
}

/** Like the buffers of a socket: beyond this the writer has to wait. */
const BYTES_IN_TRANSIT_MAX = 256 * 1_024;

/** One direction of a connection. Bytes arrive later and in order; nothing arrives while the route is stalled. */
export class VirtualPipe {
  readonly #time: VirtualTime;
  readonly #route: PipeRoute;
  readonly #writer: SimulatedProcess;
  readonly #reader: SimulatedProcess;
  readonly #items: ItemInTransit[] = [];
  #deliver: ((item: PipeItem) => void) | undefined;
  #onWritable: () => void = () => {};
  #bytesInTransit = 0;
  #isWriterWaiting = false;
  #arrival: ScheduledArrival | undefined;
  #isClosed = false;
  #hasUnread = false;
  #onUnread: () => void = () => {};
  #lastDueUs = 0;

  constructor(time: VirtualTime, route: PipeRoute, writer: SimulatedProcess, reader: SimulatedProcess) {
    this.#time = time;
    this.#route = route;
    this.#writer = writer;
    this.#reader = reader;
  }

  receive(deliver: (item: PipeItem) => void): void {
    this.#deliver = deliver;
    this.scheduleArrival();
  }

  onWritable(listener: () => void): void {
    this.#onWritable = listener;
  }

  /** Whether bytes arrived after the reader had closed. */
  get hasUnread(): boolean {
    return this.#hasUnread;
  }

  onUnread(listener: () => void): void {
    this.#onUnread = listener;
  }

  /** Sends the bytes. Returns `false` if the writer should wait for `onWritable`. */
  write(bytes: Uint8Array): boolean {
    if (this.#isClosed) {
      this.#hasUnread = true;
      this.#onUnread();
      return false;
    }
    const transmission = this.#route.transmit(bytes.byteLength);
    this.#bytesInTransit += bytes.byteLength;
    this.#lastDueUs = Math.max(this.#lastDueUs, this.#time.nowUs + transmission.delayUs) + transmission.sendingUs;
    const item: PipeItem = transmission.isCorrupted ? { kind: "broken" } : { kind: "bytes", bytes };
    this.#items.push({ item, dueUs: this.#lastDueUs });
    this.scheduleArrival();
    this.#isWriterWaiting = this.#bytesInTransit >= BYTES_IN_TRANSIT_MAX;
    return !this.#isWriterWaiting;
  }

  /** Ends the stream gracefully: the reader learns of the end after all bytes that were written before. */
  end(): void {
    if (this.#isClosed) return;
    const { delayUs } = this.#route.transmit(0);
    this.#lastDueUs = Math.max(this.#lastDueUs, this.#time.nowUs + delayUs);
    this.#items.push({ item: { kind: "end" }, dueUs: this.#lastDueUs });
    this.scheduleArrival();
  }

  /** Resets the stream: bytes in transit are lost, and the reader learns of the end without waiting for them. */
  reset(): void {
    this.#items.length = 0;
    this.#lastDueUs = 0;
    this.#arrival?.cancel();
    this.#arrival = undefined;
    this.end();
  }

  /** Called when the reader has closed. Bytes in transit are dropped. */
  close(): void {
    this.#isClosed = true;
    this.#hasUnread = this.#items.length > 0;
    this.#items.length = 0;
  }

  /** Schedules the delivery of the next item. It must be called again when the route is no longer stalled. */
  scheduleArrival(): void {
    const head = this.#items[0];
    if (head === undefined || this.#arrival !== undefined || this.#isClosed || this.#deliver === undefined) return;
    if (this.#route.isStalled()) return;
    const delayUs = Math.max(0, head.dueUs - this.#time.nowUs);
    const arrival: ScheduledArrival = {
      cancel: this.#time.after(delayUs, () => this.#reader.run(() => this.#arrive(arrival))),
    };
    this.#arrival = arrival;
  }

  /** Delivers the next item, unless a reset has replaced this arrival while it waited for a paused reader. */
  #arrive(arrival: ScheduledArrival): void {
    if (this.#arrival !== arrival) return;
    this.#arrival = undefined;
    const head = this.#items[0];
    if (head === undefined || this.#isClosed || this.#route.isStalled()) return;
    this.#items.shift();
    if (head.item.kind === "bytes") this.#noteArrived(head.item.bytes.byteLength);
    this.scheduleArrival();
    this.#deliver?.(head.item);
  }

  #noteArrived(byteLength: number): void {
    this.#bytesInTransit -= byteLength;
    if (!this.#isWriterWaiting || this.#bytesInTransit >= BYTES_IN_TRANSIT_MAX) return;
    this.#isWriterWaiting = false;
    this.#time.after(0, () => this.#writer.run(this.#onWritable));
  }
}
