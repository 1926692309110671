/**
 * Every call of a client on keys passes five stages, which SPEC.md describes: order, cache, admit, batch and send. This
 * file implements the first two. `CallDriver` and `WriteSession` implement the other three.
 */
import {
  decodeValueBlob,
  type CallOptions,
  type LeaseId,
  type LeaseStatus,
  type ReadFallback,
  type WriteCommand,
  type WriteResult,
} from "@aspenjs/kv";
import type { AnswerOf } from "@aspenjs/protocol";
import type { Clock } from "@aspenjs/runtime";
import { unlessAborted } from "@aspenjs/runtime/internal";
import {
  CallOrder,
  detailsOf,
  standInKey,
  withDetails,
  type Access,
  type Call,
  type CallBody,
  type LifetimeChange,
  type ReservedPlace,
  type Pipeline,
  type KeySet,
} from "@aspenjs/store-kit/internal";
import { copyOf } from "../arguments/copy-argument.ts";
import { asSubRequest, laneOf } from "../calls/call-table.ts";
import { deadlineOf, type PendingCall } from "../calls/pending-call.ts";
import { Progress, type CallPlace } from "../calls/progress.ts";
import { limits } from "../limits.ts";
import type { KeyCache } from "../reads/key-cache.ts";
import type { KeyReads } from "../reads/key-reads.ts";
import { readWithFallback, type ReadRequest } from "../reads/local-fallback.ts";
import type { CallDriver } from "../sending/call-driver.ts";
import type { WriteSession } from "../writes/write-session.ts";
import { responseOf, stepsOf } from "./reads-through-log.ts";
import { KeySets, keySetOfRead, keySetOfRenewal } from "./key-sets.ts";
import { WaitingCalls, type Ready } from "./waiting-calls.ts";

export interface CallPipelineParts {
  readonly driver: CallDriver;
  readonly session: WriteSession;
  readonly reads: KeyReads;
  readonly clock: Clock;
}

/** A write whose large values are still being stored. */
export interface Storing {
  /** Resolves with the command to send, in which references to blobs have replaced the large values. */
  readonly command: Promise<WriteCommand>;
  /** Whether the content comes from a stream. A stream may take any time, so later reads do not wait for this write. */
  readonly isStream?: boolean;
}

const NO_KEYS: KeySet = { keys: [] };
/**
 * How many lease renewals may bypass the limit on concurrent calls. Queued behind a burst of other calls, they would
 * come too late, and the application would lose its locks.
 */
const PREFERRED_RENEWALS_MAX = 256;

export class CallPipeline implements Pipeline {
  readonly keepsOrder = true;
  /** The cache of an embedded node, if there is one. A lazy client gets a new cache at each start. */
  cache: KeyCache | undefined;
  readonly #order = new CallOrder<Progress>();
  readonly #keySets = new KeySets(this.#order);
  readonly #waiting: WaitingCalls;
  readonly #driver: CallDriver;
  readonly #session: WriteSession;
  readonly #reads: KeyReads;
  #renewalCount = 0;
  #lastWrites: Promise<void> | undefined;

  constructor({ driver, session, reads, clock }: CallPipelineParts) {
    this.#driver = driver;
    this.#session = session;
    this.#reads = reads;
    this.#waiting = new WaitingCalls(session, clock);
  }

  get heldCount(): number {
    return this.#driver.admission.heldCount;
  }

  /** Runs a read that needs a single request. Large values are returned as references to blobs. @throws AspenError */
  read<Request extends ReadRequest>(
    request: Request,
    options: CallOptions | undefined,
    fallback?: ReadFallback,
  ): Promise<AnswerOf<Request>>;
  read(request: ReadRequest, options: CallOptions | undefined, fallback?: ReadFallback): Promise<object> {
    const { parent, access = "readEntries" } = detailsOf(options);
    const keySet = keySetOfRead(request);
    const isOrdered = access !== "none" && parent?.place === undefined;
    if (isOrdered && !this.#order.isFree(keySet, access)) {
      return this.#readLater(request, keySet, access, options, fallback);
    }
    // A cache hit needs no place in the queue, because it is read at once, before any later write.
    const hit = this.#readCache(request, keySet, options);
    if (hit !== undefined) return hit;
    const response = this.#send(request, options, fallback);
    this.cache?.noteRequest(response);
    return isOrdered ? holding(this.#order.enter(keySet, access, new Progress()), response) : response;
  }

  write(command: WriteCommand, options: CallOptions | undefined, storing?: Storing): Promise<WriteResult> {
    if (command.kind === "leaseRevoke" && this.#driver.closing.hasBegun) return this.#revokeLast(command, options);
    const outer = detailsOf(options).parent?.place;
    // The writes of one parent call lock a common stand-in key, so they keep their order even on different keys.
    const keySet = outer ? { keys: [standInKey(`sub-request ${outer.position}`)] } : this.#keySets.ofWrite(command);
    const place = storing?.isStream
      ? this.#order.enter({ keys: keySet.keys }, "upload", new Progress())
      : this.#order.enter(keySet, "write", new Progress());
    if (outer !== undefined) place.prolong(outer);
    if (storing === undefined) return this.#session.write(command, place, options);
    return this.#writeStored(storing.command, place, asSubRequest(options));
  }

  async renew(leaseId: LeaseId, options: CallOptions | undefined): Promise<LeaseStatus> {
    const request = { kind: "keepLeaseAlive", leaseId } as const;
    const run = {
      ...options,
      repeatability: "repeatable",
      isInternal: this.#renewalCount < PREFERRED_RENEWALS_MAX,
    } as const;
    const place = needsPlace(options) ? this.#order.enter(keySetOfRenewal(leaseId), "add", new Progress()) : undefined;
    this.#renewalCount += 1;
    try {
      return await this.#driver.run(run, (call) => this.#driver.request(call, request.kind, () => request), place);
    } finally {
      this.#renewalCount -= 1;
      place?.release();
    }
  }

  async run<Result>(call: Call, body: CallBody<Result>): Promise<Result> {
    if (detailsOf(call.options).parent?.place !== undefined) return body(call.options);
    const options = { ...call.options };
    const joined = this.#waiting.join(call);
    const place = joined?.place ?? this.#order.enter(this.#keySets.ofCall(call), call.access, new Progress());
    const group = joined ?? (place.blocker() && this.#waiting.open(call, place));
    let pending: PendingCall<void> | undefined;
    try {
      const ready = await new Promise<Ready | undefined>((resolve, reject) => {
        const start = (started: PendingCall<void>): void => {
          pending = started;
          if (group === undefined) resolve({});
          else this.#waiting.wait(group, call, started).then(resolve, reject);
        };
        this.#driver.begin(
          { ...options, repeatability: "repeatable", lane: laneOf(call) },
          () => {},
          reject,
          start,
          place,
        );
      });
      const parent = { place, isLate: ready === undefined, waitedMs: pending && this.#driver.handOver(pending) };
      // Each call of a group gets its own copy of the result, because the application may change the bytes.
      return await body(
        withDetails(options, { parent }),
        group?.isShared ? copyOf(ready?.logResult) : ready?.logResult,
      );
    } finally {
      place.release();
      if (place.isEnded) place.note.onAbandoned?.();
      pending?.complete();
    }
  }

  /**
   * Runs several requests or transfers as one call, which `close` waits for. Each sub-request takes its own place in
   * the queue. For example, `revokeTicket` revokes a ticket and then deletes its key.
   * @throws AspenError if the client accepts no new calls
   */
  runSubRequests<Options extends CallOptions, Result>(
    options: Options | undefined,
    body: (subOptions: Options) => Promise<Result>,
  ): Promise<Result> {
    this.assertOpen(options);
    const result = body(asSubRequest(options));
    this.#driver.closing.delay(result, "acceptingSubRequests");
    return result;
  }

  /** @throws AspenError if the client is closing or closed, unless the options are those of a sub-request */
  assertOpen(options: CallOptions | undefined): void {
    if (detailsOf(options).parent === undefined) this.#driver.assertOpen();
  }

  latestOn(key: string): number | undefined {
    return this.#order.latestOn(key);
  }

  reservePlace(): ReservedPlace {
    this.#driver.assertOpen();
    const place = this.#order.enter(NO_KEYS, "write", new Progress());
    this.#driver.closing.delay(place.ended(), "acceptingSubRequests");
    const reached = () => this.#driver.run({ repeatability: "repeatable", isInternal: true }, async () => {}, place);
    return { place, subOptions: withDetails(undefined, { parent: { place } }), reached };
  }

  delayClose(call: Promise<unknown>): void {
    this.#driver.closing.delay(call, "acceptingAllCalls");
  }

  releaseThrough(key: string, subOptions: CallOptions | undefined): void {
    detailsOf(subOptions).parent?.place?.releaseThrough(key);
  }

  setLifetime(change: LifetimeChange, options: CallOptions | undefined): Promise<boolean> {
    return this.#driver.call({ kind: "setLifetime", ...change }, options);
  }

  /**
   * Waits for the calls that were made before `close` (CD3), and fails those that remain. Each phase is awaited only if
   * it has work, so that an idle client rejects new calls synchronously.
   * @param cleanUp closes the objects that were built on the client, such as leases. Calls still work meanwhile
   * @param onClosed runs as soon as no call is left
   */
  async close(cleanUp: () => Promise<void> | undefined, onClosed: () => void): Promise<void> {
    for (const phase of [() => this.#driver.closing.begin(), cleanUp, () => this.#driver.finish()]) {
      const work = phase();
      if (work !== undefined) await work;
    }
    this.#driver.close();
    onClosed();
  }

  /**
   * Runs a read that must wait for earlier calls. It is not inlined in `read`, because its closures would then be
   * allocated for every read.
   */
  #readLater(
    request: ReadRequest,
    keySet: KeySet,
    access: Access,
    options: CallOptions | undefined,
    fallback: ReadFallback | undefined,
  ): Promise<object> {
    const { kind, consistency } = request;
    const sharedBy = `${access} ${kind === "get" ? consistency : JSON.stringify(request)}`;
    const logReadSteps = access === "readValues" ? () => stepsOf(request, keySet) : undefined;
    const call = { keys: keySet.keys, ranges: keySet.ranges, access, options, consistency, sharedBy, logReadSteps };
    return this.run(fallback ? { ...call, fallback } : call, (subOptions, result) =>
      result ? Promise.resolve(responseOf(request, result)) : this.read(request, subOptions, fallback),
    );
  }

  #readCache(
    { kind, consistency }: ReadRequest,
    { keys }: KeySet,
    options: CallOptions | undefined,
  ): Promise<object> | undefined {
    const { cache } = this;
    if (cache === undefined || (kind !== "get" && kind !== "getMulti")) return undefined;
    this.assertOpen(options);
    deadlineOf(options, limits.deadlineMsDefault);
    const { minimumRevision } = this.#driver;
    const found = cache.read(keys, consistency, minimumRevision, detailsOf(options).borrowsValues === true);
    if (found === undefined) return undefined;
    const { appliedIndex, revision, logTimeMs, lagMs, entries } = found;
    minimumRevision.raise(revision, logTimeMs);
    const response =
      kind === "get"
        ? { consistency, appliedIndex, revision, logTimeMs, lagMs, entry: entries[0] }
        : { consistency, appliedIndex, revision, logTimeMs, lagMs, entries };
    const pause = cache.pause();
    // The hit becomes a tracked call if its signal may still abort it, or if `close` must wait for the download of a
    // large value.
    if (options?.signal || entries.some(isLarge)) return this.#resolveAsCall(response, pause, options);
    return resolveAfter(pause, response);
  }

  #resolveAsCall(
    response: object,
    pause: Promise<void> | undefined,
    options: CallOptions | undefined,
  ): Promise<object> {
    const call = { ...options, repeatability: "repeatable", lane: "anyNode" } as const;
    return this.#driver.run(call, () => resolveAfter(pause, response));
  }

  #send(request: ReadRequest, options: CallOptions | undefined, fallback: ReadFallback | undefined): Promise<object> {
    if (fallback && request.consistency !== "stale") return readWithFallback(this.#driver, request, options);
    if (request.kind === "getMulti") return this.#reads.getMulti(request, options);
    return request.kind === "get" ? this.#reads.get(request, options) : this.#driver.call(request, options);
  }

  async #writeStored(storing: Promise<WriteCommand>, place: CallPlace, subOptions: CallOptions): Promise<WriteResult> {
    const written = storing.then(
      (stored) => this.#session.write(stored, place, subOptions, "withBlobs"),
      (error: unknown) => {
        place.release();
        throw error;
      },
    );
    this.#driver.closing.delay(written, "acceptingSubRequests");
    return written;
  }

  /**
   * Revokes a lease during `close`, after all pending writes have ended. Those writes may rely on a lock that the lease
   * holds. Uploads are not awaited, because their sources decide how long they take.
   */
  #revokeLast(command: WriteCommand, options: CallOptions | undefined): Promise<WriteResult> {
    this.#lastWrites ??= Promise.all(this.#order.writesBesideUploads().map((place) => place.ended())).then(() => {
      this.#lastWrites = undefined;
    });
    return this.runSubRequests(options, async (subOptions) => {
      await unlessAborted(this.#lastWrites ?? Promise.resolve(), subOptions.signal);
      return this.#session.write(command, this.#order.enter(NO_KEYS, "write", new Progress()), subOptions);
    });
  }
}

function needsPlace(options: CallOptions | undefined): boolean {
  const { parent, access } = detailsOf(options);
  return access !== "none" && parent?.place === undefined;
}

function isLarge(entry: { readonly value: Uint8Array } | undefined): boolean {
  return entry !== undefined && decodeValueBlob(entry.value) !== undefined;
}

function resolveAfter<Result>(pause: Promise<void> | undefined, result: Result): Promise<Result> {
  return pause === undefined ? Promise.resolve(result) : pause.then(() => result);
}

/** Releases the place when the call settles, before the caller's own callbacks run. */
function holding<Result>(place: CallPlace, call: Promise<Result>): Promise<Result> {
  const release = (): void => place.release();
  call.then(release, release);
  return call;
}
