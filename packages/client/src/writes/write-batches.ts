/**
 * Sends the writes that an application starts in one tick of the event loop as one request. Each write stays a call of
 * its own, with its own session number, deadline and result. Only its attempts are shared.
 *
 * SPEC.md has the rules for when a batch leaves and in which order (CWB1 to CWB7).
 */
import {
  encodeWriteCall,
  PIPELINED_WRITES,
  WRITE_BATCH_MAX,
  type BatchedAnswer,
  type WriteAnswer,
  type WriteRequest,
} from "@aspenjs/protocol/internal";
import { AspenError, type Clock } from "@aspenjs/runtime";
import { BatchScheduler } from "@aspenjs/runtime/internal";
import { decodeWireError } from "@aspenjs/transport/internal";
import type { PendingCall } from "../calls/pending-call.ts";
import { limits } from "../limits.ts";
import type { FailedAttempt, Route } from "../sending/attempt.ts";
import type { CallDriver } from "../sending/call-driver.ts";
import { readResponse } from "../sending/read-response.ts";
import { WritePacing } from "./write-pacing.ts";

/** Receives the outcome of each write in a batch. Neither method may throw. */
export interface BatchListener<Write> {
  onResult(write: Write, result: WriteAnswer): void;
  onFailed(write: Write, failed: FailedAttempt): void;
}

interface BatchedWrite {
  readonly call: PendingCall;
  /** A write with blobs is sent alone, because the node's check of the blobs would hold up a batch. */
  readonly hasBlobs: boolean;
}

interface Attempt<Write> {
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

export class WriteBatches<Write extends BatchedWrite> {
  readonly pacing: WritePacing;
  readonly #clock: Clock;
  readonly #writesMax: number;
  readonly #driver: CallDriver;
  readonly #listener: BatchListener<Write>;
  readonly #scheduler: BatchScheduler;
  #open: { readonly route: Route; readonly writes: Attempt<Write>[]; byteLength: number } | undefined;

  constructor(driver: CallDriver, clock: Clock, listener: BatchListener<Write>, writesMax = WRITE_BATCH_MAX) {
    this.#writesMax = writesMax;
    this.pacing = new WritePacing(clock);
    this.#clock = clock;
    this.#driver = driver;
    this.#listener = listener;
    this.#scheduler = new BatchScheduler(clock, () => this.#send());
  }

  /** Returns the node for a write that has no reason to choose one, or `undefined` if the client has to connect first. */
  routeOf(call: PendingCall): Route | undefined {
    return this.#open?.route ?? this.#driver.routeOfWrite(call);
  }

  /**
   * Adds an attempt to the open batch. The batch leaves at the end of this tick of the event loop (CWB1), or when it is
   * full, which is sooner for a lone local node (CWB4). A batch that the write cannot join leaves before it (CWB2).
   */
  add(attempt: Attempt<Write>, route: Route): void {
    const { call, hasBlobs } = attempt.write;
    const { byteLength } = attempt.cells;
    const open = this.#open;
    const fits = open?.route.connection === route.connection && open.byteLength + byteLength <= BATCH_BYTES_MAX;
    if (hasBlobs || !fits) this.#send();
    const batch = (this.#open ??= { route, writes: [], byteLength: 0 });
    batch.writes.push(attempt);
    batch.byteLength += byteLength;
    call.policy.onSent(byteLength);
    this.pacing.noteSent();
    const writesMax = this.#driver.isLocal ? PIPELINED_WRITES : this.#writesMax;
    const hasRoom = !hasBlobs && batch.writes.length < writesMax && batch.byteLength < BATCH_BYTES_MAX;
    if (hasRoom) this.#scheduler.schedule();
    else this.#send();
  }

  #send(): void {
    const batch = this.#open;
    if (batch === undefined) return;
    this.#open = undefined;
    const writes = batch.writes.filter(({ write }) => !write.call.isEnded);
    const [first] = writes;
    const end = (): void => this.pacing.noteEnded(batch.writes.length);
    if (first === undefined) return queueMicrotask(end);
    const sent = writes.length === 1 ? this.#sendOne(batch.route, first) : this.#sendAll(batch.route, writes);
    sent.then(end, (error: unknown) => {
      for (const { write } of writes) write.call.fail(error);
      end();
    });
  }

  async #sendOne(route: Route, { write, request, cells }: Attempt<Write>): Promise<void> {
    const { call } = write;
    const body = encodeWriteCall(call.remainingMs(), [cells], route.connection.knowsDeadlines);
    const sentMs = this.#clock.nowMs();
    const encoded = { request, body, timeoutMsMin: this.pacing.timeoutMs };
    const outcome = await this.#driver.send(call, route, encoded, call.signal);
    if (outcome.kind !== "response") {
      return this.#listener.onFailed(write, { endpoint: route.endpoint, failure: outcome });
    }
    this.pacing.noteResponse(sentMs);
    this.#complete(write, outcome.response);
  }

  /**
   * Sends several writes as one request, with the latest of their deadlines. Each call still ends at its own deadline
   * or signal (CD2).
   */
  async #sendAll(route: Route, writes: readonly Attempt<Write>[]): Promise<void> {
    const patient = writes.reduce((left, right) =>
      right.write.call.expiresAtMs > left.write.call.expiresAtMs ? right : left,
    ).write.call;
    const cells = writes.map((write) => write.cells);
    const body = encodeWriteCall(patient.remainingMs(), cells, route.connection.knowsDeadlines);
    const request = {
      request: WRITE_BATCH,
      body,
      isUrgent: this.#driver.isLocal,
      timeoutMsMin: this.pacing.timeoutMs,
    };
    const sentMs = this.#clock.nowMs();
    const outcome = await this.#driver.send(patient, route, request, undefined);
    if (outcome.kind === "response") this.pacing.noteResponse(sentMs);
    const { endpoint } = route;
    writes.forEach(({ write }, position) => {
      const result = outcome.kind === "response" ? resultOf(outcome.response[position]) : outcome.error;
      if (!(result instanceof AspenError)) this.#complete(write, result);
      else this.#listener.onFailed(write, { endpoint, failure: { kind: "failed", error: result } });
    });
  }

  #complete(write: Write, result: WriteAnswer): void {
    write.call.policy.onResponse();
    if (result.kind === "written") this.pacing.noteResult(result.result);
    this.#listener.onResult(write, result);
  }
}

function resultOf(response: BatchedAnswer | undefined): WriteAnswer | AspenError {
  if (typeof response === "number") return { kind: "written", result: { kind: "set", revision: response } };
  if (response?.isError === false) return readResponse("write", response.bytes);
  return (
    (response && decodeWireError(response.bytes)) ?? new AspenError("internal", "the node's answer cannot be read")
  );
}
