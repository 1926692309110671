/**
 * Sends the writes that a program starts in one turn of the event loop as one request. Each write stays a call of its
 * own, with its own session number, deadline and result. Only its attempt is shared: a write that fails is repeated
 * alone.
 *
 * SPEC.md has the rules for when a batch leaves and in which order (CWB1 to CWB4).
 */
import { AspenError, type Clock, type CommandResult } from "@aspenjs/api";
import {
  encodeWriteCall,
  PIPELINED_WRITES,
  WRITE_BATCH_MAX,
  writeCells,
  type BatchedAnswer,
  type WriteRequest,
} from "@aspenjs/protocol/internal";
import { BatchScheduler } from "@aspenjs/runtime/internal";
import { decodeWireError } from "@aspenjs/transport/internal";
import type { CallDriver, FailedAttempt, Route } from "../calls/call-driver.ts";
import type { PendingCall } from "../calls/pending-call.ts";
import { readAnswer } from "../calls/read-answer.ts";
import { limits } from "../limits.ts";

/** Receives the outcome of each write in a batch. Neither method may throw. */
export interface BatchListener<Write> {
  onResult(write: Write, result: CommandResult): void;
  onFailed(write: Write, failed: FailedAttempt): void;
}

interface WaitingWrite<Write> {
  readonly write: Write;
  readonly request: WriteRequest;
  /** The encoded fields of the request, from its session reference on. */
  readonly cells: Uint8Array;
}

const WRITE_BATCH = { kind: "writeBatch" } as const;

/**
 * The most bytes of writes in a batch. With the header of each write added, the batch must still count as a small
 * request, because later requests can overtake a large one on the connection.
 */
const BATCH_BYTES_MAX = limits.smallRequestBytesMax - 4 * WRITE_BATCH_MAX;

export class WriteBatches<Write extends { readonly call: PendingCall }> {
  readonly #driver: CallDriver;
  readonly #listener: BatchListener<Write>;
  readonly #scheduler: BatchScheduler;
  #open: { readonly route: Route; readonly writes: WaitingWrite<Write>[]; byteLength: number } | undefined;

  constructor(driver: CallDriver, clock: Clock, listener: BatchListener<Write>) {
    this.#driver = driver;
    this.#listener = listener;
    this.#scheduler = new BatchScheduler(clock, () => this.send());
  }

  /**
   * Encodes the write at once (CWB3), and adds it to the open batch. The batch leaves at the end of this turn of the
   * event loop (CWB1), or when it is full, which is sooner for a local node (CWB4).
   * @returns the approximate size of the request, or `undefined` if the write has to wait for a connection or for other
   * large requests
   */
  add(write: Write, request: WriteRequest): number | undefined {
    const { call } = write;
    const route = this.#open?.route ?? this.#driver.routeOfWrite(call);
    if (route === undefined) return undefined;
    const cells = writeCells(request);
    const { byteLength } = cells;
    if (!this.#driver.takeTurn(call, byteLength)) return undefined;
    if ((this.#open?.byteLength ?? 0) + byteLength > BATCH_BYTES_MAX) this.send();
    const batch = (this.#open ??= { route, writes: [], byteLength: 0 });
    batch.writes.push({ write, request, cells });
    batch.byteLength += byteLength;
    call.policy.onSent(byteLength);
    const writesMax = this.#driver.isLocal ? PIPELINED_WRITES : WRITE_BATCH_MAX;
    const hasRoom = batch.writes.length < writesMax && batch.byteLength < BATCH_BYTES_MAX;
    if (hasRoom && route.connection.hasBatches === true) this.#scheduler.schedule();
    else this.send();
    return byteLength;
  }

  /**
   * Sends the open batch. Call it before a write is sent outside a batch, so that writes leave in the order of their
   * calls (CWB2).
   */
  send(): void {
    const batch = this.#open;
    if (batch === undefined) return;
    this.#open = undefined;
    const writes = batch.writes.filter(({ write }) => !write.call.isEnded);
    const [first] = writes;
    if (first === undefined) return;
    const sent = writes.length === 1 ? this.#sendOne(batch.route, first) : this.#sendAll(batch.route, writes);
    sent.catch((error: unknown) => {
      for (const { write } of writes) write.call.fail(error);
    });
  }

  async #sendOne(route: Route, { write, request, cells }: WaitingWrite<Write>): Promise<void> {
    const { call } = write;
    const body = encodeWriteCall(call.remainingMs(), [cells]);
    const outcome = await this.#driver.send(call, route, { request, body }, call.signal);
    if (outcome.kind === "answer") this.#answer(write, outcome.answer);
    else this.#listener.onFailed(write, { endpoint: route.endpoint, failure: outcome });
  }

  /**
   * Sends several writes as one request, with the latest of their deadlines. Each call still ends at its own deadline
   * or signal (CD2).
   */
  async #sendAll(route: Route, writes: readonly WaitingWrite<Write>[]): Promise<void> {
    const patient = writes.reduce((left, right) =>
      right.write.call.expiresAtMs > left.write.call.expiresAtMs ? right : left,
    ).write.call;
    const cells = writes.map((write) => write.cells);
    const body = encodeWriteCall(patient.remainingMs(), cells);
    const request = { request: WRITE_BATCH, body, isUrgent: this.#driver.isLocal };
    const outcome = await this.#driver.send(patient, route, request, undefined);
    const { endpoint } = route;
    writes.forEach(({ write }, position) => {
      const result = outcome.kind === "answer" ? resultOf(outcome.answer[position]) : outcome.error;
      if (!(result instanceof AspenError)) this.#answer(write, result);
      else this.#listener.onFailed(write, { endpoint, failure: { kind: "failed", error: result } });
    });
  }

  #answer(write: Write, result: CommandResult): void {
    write.call.policy.onAnswered();
    this.#listener.onResult(write, result);
  }
}

function resultOf(answer: BatchedAnswer | undefined): CommandResult | AspenError {
  if (typeof answer === "number") return { kind: "written", result: { kind: "set", revision: answer } };
  if (answer?.isError === false) return readAnswer("write", answer.bytes);
  return (answer && decodeWireError(answer.bytes)) ?? new AspenError("internal", "the node's answer cannot be read");
}
