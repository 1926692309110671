/**
 * Sends the gets that an application starts in one tick of the event loop as one `getMulti`. Each get stays a call of
 * its own, with its own result, refusal, deadline and signal. Only its first attempt is shared (CGB1 to CGB3 in
 * SPEC.md).
 */
import type { GetResult, ReadConsistency } from "@aspenjs/kv";
import { encodeClientCall } from "@aspenjs/protocol";
import type { GetKeyRequest } from "@aspenjs/protocol/internal";
import type { Clock, ErrorCode } from "@aspenjs/runtime";
import { BatchScheduler } from "@aspenjs/runtime/internal";
import type { PendingCall } from "../calls/pending-call.ts";
import { limits } from "../limits.ts";
import type { AttemptSender, Route, SentOutcome } from "./attempt.ts";

const GETS_MAX = 128;
/**
 * The limit on the total length of a batch's keys. A character takes at most three bytes, so a batch of this length
 * plus one more key is still a small request.
 */
const KEY_CHARACTERS_MAX = limits.smallRequestBytesMax / 4;
/**
 * A batch is sent once its response is expected to reach this size. Larger batches gain nothing, and may exceed the
 * limit.
 */
const RESPONSE_BYTES_MAX = 256 * 1_024;
/** These errors concern the node or the connection, and so all gets. Any other may be caused by a single key (CGB2). */
const SHARED_ERRORS: ReadonlySet<ErrorCode> = new Set([
  "timeout",
  "unavailable",
  "not_leader",
  "shutting_down",
  "unauthorized",
  "resource_exhausted",
]);

/** One attempt of a get. It ends with one call of `resolve` or `reject`. */
interface Get {
  readonly call: PendingCall;
  readonly request: GetKeyRequest;
  readonly resolve: (outcome: SentOutcome<GetResult>) => void;
  readonly reject: (error: unknown) => void;
}

interface Batch {
  readonly route: Route;
  readonly consistency: ReadConsistency;
  readonly gets: Get[];
  keyCharacters: number;
}

export class GetBatches {
  readonly #sender: AttemptSender;
  readonly #clock: Clock;
  readonly #scheduler: BatchScheduler;
  #open: Batch[] = [];

  constructor(sender: AttemptSender, clock: Clock) {
    this.#sender = sender;
    this.#clock = clock;
    this.#scheduler = new BatchScheduler(clock, () => {
      for (const batch of this.#open) this.#send(batch);
    });
  }

  /** Makes one attempt of a get. @param responseBytes the expected size of its response */
  add(get: Get, route: Route, responseBytes: number): void {
    const batch = this.#batchFor(route, get.request.consistency);
    const count = batch.gets.push(get);
    batch.keyCharacters += get.request.key.length;
    const hasRoom =
      count < GETS_MAX && count * responseBytes < RESPONSE_BYTES_MAX && batch.keyCharacters < KEY_CHARACTERS_MAX;
    if (hasRoom) this.#scheduler.schedule();
    else this.#send(batch);
  }

  #batchFor(route: Route, consistency: ReadConsistency): Batch {
    for (const open of this.#open) {
      if (open.consistency === consistency && open.route.connection === route.connection) return open;
    }
    const batch: Batch = { route, consistency, gets: [], keyCharacters: 0 };
    this.#open.push(batch);
    return batch;
  }

  #send(batch: Batch): void {
    this.#open = this.#open.filter((open) => open !== batch);
    const nowMs = this.#clock.nowMs();
    const shared: Get[] = [];
    // The batch is emptied so that it cannot leave twice: a call that ends here starts others, which may fill a batch.
    const gets = batch.gets.splice(0);
    for (const get of gets) {
      if (gets.length > 1 && !get.call.isEnded && get.call.expiresAtMs > nowMs) shared.push(get);
      else this.#sendAlone(batch.route, get);
    }
    if (shared.length === 0) return;
    this.#sendAll(batch, shared).catch((error: unknown) => {
      for (const get of shared) get.reject(error);
    });
  }

  #sendAlone(route: Route, { call, request, resolve, reject }: Get): void {
    try {
      // `remainingMs` throws if the call has ended, so that nothing is sent for it (CD1).
      const body = encodeClientCall({
        deadlineMs: call.remainingMs(),
        request,
        knowsDeadlines: route.connection.knowsDeadlines,
      });
      call.policy.onSent(body.byteLength);
      this.#sender.send(call, route, { request, body }, call.signal).then(resolve, reject);
    } catch (error) {
      reject(error);
    }
  }

  /** Sends the gets with the latest of their deadlines. Each call still ends at its own deadline or signal (CD2). */
  async #sendAll({ route, consistency }: Batch, gets: readonly Get[]): Promise<void> {
    const patient = gets.reduce((left, right) => (right.call.expiresAtMs > left.call.expiresAtMs ? right : left)).call;
    const request = { kind: "getMulti", keys: gets.map((get) => get.request.key), consistency } as const;
    const body = encodeClientCall({
      deadlineMs: patient.remainingMs(),
      request,
      knowsDeadlines: route.connection.knowsDeadlines,
    });
    const sharesBytes = gets.every(({ call }) => call.sharesBytes);
    for (const { call } of gets) call.policy.onSent();
    const outcome = await this.#sender.send(patient, route, { request, body, sharesBytes, isUrgent: true }, undefined);
    if (outcome.kind !== "response") {
      for (const get of gets) {
        if (SHARED_ERRORS.has(outcome.error.code)) get.resolve(outcome);
        else this.#sendAlone(route, get);
      }
      return;
    }
    const { appliedIndex, revision, logTimeMs, lagMs = 0, entries } = outcome.response;
    const responseBytes = outcome.responseBytes / gets.length;
    gets.forEach(({ resolve }, position) => {
      const entry = entries[position];
      const response =
        logTimeMs === undefined
          ? { consistency, appliedIndex, revision, entry }
          : { consistency, appliedIndex, revision, logTimeMs, lagMs, entry };
      resolve({ kind: "response", response, responseBytes });
    });
  }
}
