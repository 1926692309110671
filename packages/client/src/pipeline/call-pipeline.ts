/**
 * The one path of a client's calls on keys, as SPEC.md describes it: order, cache, admit, batch, send. This file takes a
 * call through the first two stages. The driver and the write session have the others.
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
import { AspenError, type Clock } from "@aspenjs/runtime";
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
  type OpenTurn,
  type Pipeline,
  type Reach,
} from "@aspenjs/store-kit/internal";
import { copyOf } from "../arguments/copy-argument.ts";
import { asPart, laneOf } from "../calls/call-table.ts";
import { deadlineOf, type PendingCall } from "../calls/pending-call.ts";
import { Progress, type CallTurn } from "../calls/progress.ts";
import { limits } from "../limits.ts";
import type { KeyCache } from "../reads/key-cache.ts";
import type { KeyReads } from "../reads/key-reads.ts";
import { readWithFallback, type ReadRequest } from "../reads/local-fallback.ts";
import type { CallDriver } from "../sending/call-driver.ts";
import type { WriteSession } from "../writes/write-session.ts";
import { answerOf, stepsOf } from "./logged-reads.ts";
import { Reaches, reachOfRead, reachOfRenewal } from "./reaches.ts";
import { WaitingCalls, type Ready } from "./waiting-calls.ts";

export interface CallPipelineParts {
  readonly driver: CallDriver;
  readonly session: WriteSession;
  readonly reads: KeyReads;
  readonly clock: Clock;
}

/** A write whose large values are still being stored. */
export interface Storing {
  /** Resolves with the command to send instead. */
  readonly command: Promise<WriteCommand>;
  /** Whether the content comes from a stream, which may take any time. Reads do not wait then. */
  readonly isStream?: boolean;
}

const NO_KEYS: Reach = { keys: [] };
/**
 * How many lease renewals may bypass the limit on concurrent calls. Queued behind a burst of other calls, they would
 * come too late, and the program would lose its locks.
 */
const PREFERRED_RENEWALS_MAX = 256;

export class CallPipeline implements Pipeline {
  readonly keepsOrder = true;
  /** A lazy client has another cache after each start. */
  cache: KeyCache | undefined;
  readonly #order = new CallOrder<Progress>();
  readonly #reaches = new Reaches(this.#order);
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

  /** Runs a read of one request. Large values are returned as references. @throws AspenError */
  read<Request extends ReadRequest>(
    request: Request,
    options: CallOptions | undefined,
    fallback?: ReadFallback,
  ): Promise<AnswerOf<Request>>;
  read(request: ReadRequest, options: CallOptions | undefined, fallback?: ReadFallback): Promise<object> {
    const { parent, access = "readEntries" } = detailsOf(options);
    const reach = reachOfRead(request);
    const isOrdered = access !== "none" && parent?.turn === undefined;
    if (isOrdered && !this.#order.isFree(reach, access)) {
      return this.#readLater(request, reach, access, options, fallback);
    }
    // A hit needs no turn, because no later write can overtake it.
    const hit = this.#readCache(request, reach, options);
    if (hit !== undefined) return hit;
    const answer = this.#send(request, options, fallback);
    this.cache?.noteRequest(answer);
    return isOrdered ? holding(this.#order.enter(reach, access, new Progress()), answer) : answer;
  }

  write(command: WriteCommand, options: CallOptions | undefined, storing?: Storing): Promise<WriteResult> {
    if (command.kind === "leaseRevoke" && this.#driver.closing.hasBegun) return this.#revokeLast(command, options);
    const outer = detailsOf(options).parent?.turn;
    // The writes of one call follow each other, whatever their keys are.
    const reach = outer ? { keys: [standInKey(`part ${outer.position}`)] } : this.#reaches.ofWrite(command);
    const turn = storing?.isStream
      ? this.#order.enter({ keys: reach.keys }, "upload", new Progress())
      : this.#order.enter(reach, "write", new Progress());
    if (outer !== undefined) turn.prolong(outer);
    if (storing === undefined) return this.#session.write(command, turn, options);
    return this.#writeStored(storing.command, turn, asPart(options));
  }

  async renew(leaseId: LeaseId, options: CallOptions | undefined): Promise<LeaseStatus> {
    const request = { kind: "keepLeaseAlive", leaseId } as const;
    const run = {
      ...options,
      repeatability: "repeatable",
      isInternal: this.#renewalCount < PREFERRED_RENEWALS_MAX,
    } as const;
    const turn = needsTurn(options) ? this.#order.enter(reachOfRenewal(leaseId), "add", new Progress()) : undefined;
    this.#renewalCount += 1;
    try {
      return await this.#driver.run(run, (call) => this.#driver.request(call, request.kind, () => request), turn);
    } finally {
      this.#renewalCount -= 1;
      turn?.release();
    }
  }

  async run<Result>(call: Call, body: CallBody<Result>): Promise<Result> {
    if (detailsOf(call.options).parent?.turn !== undefined) return body(call.options);
    const options = { ...call.options };
    const joined = this.#waiting.join(call);
    const turn = joined?.turn ?? this.#order.enter(this.#reaches.ofCall(call), call.access, new Progress());
    const group = joined ?? (turn.blocker() && this.#waiting.open(call, turn));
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
          turn,
        );
      });
      const parent = { turn, isLate: ready === undefined, waitedMs: pending && this.#driver.handOver(pending) };
      // Each call of a group gets its own copy, because a program may change the bytes.
      return await body(withDetails(options, { parent }), group?.isShared ? copyOf(ready?.logged) : ready?.logged);
    } finally {
      turn.release();
      if (turn.isEnded) turn.note.onAbandoned?.();
      pending?.answer();
    }
  }

  /**
   * Runs transfers and requests that `close` finishes as a whole, and that each take their own turn.
   * @throws AspenError if the client takes no new calls
   */
  runParts<Options extends CallOptions, Result>(
    options: Options | undefined,
    body: (part: Options) => Promise<Result>,
  ): Promise<Result> {
    this.assertOpen(options);
    const result = body(asPart(options));
    this.#driver.closing.waitFor(result);
    return result;
  }

  /** @throws AspenError if the options are those of a new call, and the client takes none */
  assertOpen(options: CallOptions | undefined): void {
    if (detailsOf(options).parent === undefined) this.#driver.assertOpen();
  }

  latestOn(key: string): number | undefined {
    return this.#order.latestOn(key);
  }

  openTurn(): OpenTurn {
    this.#driver.assertOpen();
    const turn = this.#order.enter(NO_KEYS, "write", new Progress());
    this.#driver.closing.waitFor(turn.ended());
    const reached = () => this.#driver.run({ repeatability: "repeatable", isInternal: true }, async () => {}, turn);
    return { turn, part: withDetails(undefined, { parent: { turn } }), reached };
  }

  stayOpenFor(call: Promise<unknown>): void {
    this.#driver.closing.stayOpenFor(call);
  }

  releaseThrough(key: string, part: CallOptions | undefined): void {
    detailsOf(part).parent?.turn?.releaseThrough(key);
  }

  setLifetime(change: LifetimeChange, options: CallOptions | undefined): Promise<boolean> {
    return this.#driver.call({ kind: "setLifetime", ...change }, options).catch((error: unknown) => {
      // A node of an earlier release does not know this request.
      if (AspenError.isCode(error, "invalid_request")) return false;
      throw error;
    });
  }

  /**
   * Finishes the earlier calls (CD3), and fails those that remain. Each phase is awaited only if it has work, so that an
   * idle client refuses calls from this very moment.
   * @param cleanUp ends what was built on the client, while calls still work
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

  /** The rare cases of a read are methods of their own, because their closures would allocate on every call. */
  #readLater(
    request: ReadRequest,
    reach: Reach,
    access: Access,
    options: CallOptions | undefined,
    fallback: ReadFallback | undefined,
  ): Promise<object> {
    const { kind, consistency } = request;
    const sharedBy = `${access} ${kind === "get" ? consistency : JSON.stringify(request)}`;
    const logged = access === "readValues" ? () => stepsOf(request, reach) : undefined;
    const call = { keys: reach.keys, ranges: reach.ranges, access, options, consistency, sharedBy, logged };
    return this.run(fallback ? { ...call, fallback } : call, (part, result) =>
      result ? Promise.resolve(answerOf(request, result)) : this.read(request, part, fallback),
    );
  }

  #readCache(
    { kind, consistency }: ReadRequest,
    { keys }: Reach,
    options: CallOptions | undefined,
  ): Promise<object> | undefined {
    const { cache } = this;
    if (cache === undefined || (kind !== "get" && kind !== "getMulti")) return undefined;
    this.assertOpen(options);
    deadlineOf(options, limits.deadlineMsDefault);
    const { floor } = this.#driver;
    const found = cache.read(keys, consistency, floor.revision, detailsOf(options).borrowsValues === true);
    if (found === undefined) return undefined;
    const { appliedIndex, revision, entries } = found;
    floor.raise(revision);
    const answer =
      kind === "get"
        ? { consistency, appliedIndex, revision, entry: entries[0] }
        : { consistency, appliedIndex, revision, entries };
    const pause = cache.pause();
    // A signal may still abort, and `close` must know of a get that goes on to download a large value.
    if (options?.signal || entries.some(isLarge)) return this.#answerAsCall(answer, pause, options);
    return resolveAfter(pause, answer);
  }

  #answerAsCall(answer: object, pause: Promise<void> | undefined, options: CallOptions | undefined): Promise<object> {
    const call = { ...options, repeatability: "repeatable", lane: "anyNode" } as const;
    return this.#driver.run(call, () => resolveAfter(pause, answer));
  }

  #send(request: ReadRequest, options: CallOptions | undefined, fallback: ReadFallback | undefined): Promise<object> {
    if (fallback && request.consistency !== "stale") return readWithFallback(this.#driver, request, options);
    if (request.kind === "getMulti") return this.#reads.getMulti(request, options);
    return request.kind === "get" ? this.#reads.get(request, options) : this.#driver.call(request, options);
  }

  async #writeStored(storing: Promise<WriteCommand>, turn: CallTurn, part: CallOptions): Promise<WriteResult> {
    const written = storing.then(
      (stored) => this.#session.write(stored, turn, part, "withBlobs"),
      (error: unknown) => {
        turn.release();
        throw error;
      },
    );
    this.#driver.closing.waitFor(written);
    return written;
  }

  /**
   * The leases that `close` revokes, and their locks, outlast the earlier writes that may rely on them. Uploads are left
   * out, because their senders decide how long they take.
   */
  #revokeLast(command: WriteCommand, options: CallOptions | undefined): Promise<WriteResult> {
    this.#lastWrites ??= Promise.all(this.#order.writesBesideUploads().map((turn) => turn.ended())).then(() => {
      this.#lastWrites = undefined;
    });
    return this.runParts(options, async (part) => {
      await unlessAborted(this.#lastWrites ?? Promise.resolve(), part.signal);
      return this.#session.write(command, this.#order.enter(NO_KEYS, "write", new Progress()), part);
    });
  }
}

function needsTurn(options: CallOptions | undefined): boolean {
  const { parent, access } = detailsOf(options);
  return access !== "none" && parent?.turn === undefined;
}

function isLarge(entry: { readonly value: Uint8Array } | undefined): boolean {
  return entry !== undefined && decodeValueBlob(entry.value) !== undefined;
}

function resolveAfter<Result>(pause: Promise<void> | undefined, result: Result): Promise<Result> {
  return pause === undefined ? Promise.resolve(result) : pause.then(() => result);
}

/** Ends the turn with the call, before its caller goes on. */
function holding<Result>(turn: CallTurn, call: Promise<Result>): Promise<Result> {
  const release = (): void => turn.release();
  call.then(release, release);
  return call;
}
