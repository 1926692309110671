/**
 * The watches of one client, which share a stream. The changes queued for a client are bounded: beyond that its watches
 * fall behind, and read the history when there is room again.
 */
import { DecodeError } from "@aspenjs/codec";
import type { KeyChange, Revision, WatchFilter } from "@aspenjs/kv";
import { assertWatchFilter, isProgressRequest } from "@aspenjs/kv/internal";
import type { PeerId, TransportStream } from "@aspenjs/ports";
import { protocolLimits } from "@aspenjs/protocol";
import {
  DEADLINES_VERSION,
  decodeWatchStreamRequest,
  encodeWatchStreamEvent,
  FrameAssembly,
  keyChangeBytes,
  type OpenWatch,
  type WatchStreamRequest,
  type WatchStreamEvent,
} from "@aspenjs/protocol/internal";
import { AspenError, type Clock, type Logger } from "@aspenjs/runtime";
import type { Ticker } from "@aspenjs/runtime/internal";
import type { Places } from "../../../clients/client-limits.ts";
import { changeWithoutDeadlines } from "../../../clients/without-deadlines.ts";
import { isForeignPosition } from "../sending/foreign-position.ts";
import { LeaderWatchdog } from "../sending/leader-watchdog.ts";
import { writeFrames } from "../sending/write-frames.ts";
import type { CatchUpScheduler } from "./catch-up-scheduler.ts";
import type { WatchHub, Watcher } from "./watch-hub.ts";
import type { WriteScheduler } from "./write-scheduler.ts";

export interface WatchSenderDeps {
  readonly stream: TransportStream;
  readonly hub: WatchHub;
  readonly clock: Clock;
  readonly logger: Logger;
  /**
   * Throws if the client may not watch, or not these keys. Called regularly, since a ticket can become invalid.
   * @returns the id of the ticket
   */
  readonly authorize: (peerId: PeerId, filter?: WatchFilter) => string;
  /**
   * Resolves with the store's revision, once this node has applied everything that was acknowledged before the call.
   */
  readonly freshRevision: () => Promise<Revision>;
  readonly hasLeader: () => boolean;
  /**
   * Once this many bytes are queued for the client, no further revision is added. The last one that was added may
   * exceed the limit.
   */
  readonly queueBytesMax: number;
  /** The limit on the number of watches, which all streams of the node share. */
  readonly openWatches: Places;
  readonly writes: WriteScheduler;
  readonly catchUps: CatchUpScheduler;
  /** A shared timer that ticks every `streamProgressMs`. */
  readonly ticker: Ticker;
  /** Whether the node has so many streams that their progress notices are a load. */
  readonly isOneOfMany: () => boolean;
}

/** A watch that counts towards the node's limit of watches, under the ticket `ticketId`. */
type WatchState =
  | { readonly kind: "opening"; readonly ticketId: string }
  | { readonly kind: "open"; readonly ticketId: string; readonly watcher: Watcher };

const NO_BYTES = new Uint8Array();

export class WatchSender {
  readonly #deps: WatchSenderDeps;
  readonly #leaderWatchdog: LeaderWatchdog;
  readonly #watches = new Map<number, WatchState>();
  /** The watchers that have to read the history. */
  readonly #behind = new Set<Watcher>();
  #queue: Uint8Array[] = [];
  #queuedBytes = 0;
  #isWriting = false;
  #isCatchUpDue = false;
  #isProgressDue = false;
  #wasProgressSkipped = false;
  #isEnded = false;

  constructor(deps: WatchSenderDeps) {
    this.#deps = deps;
    this.#leaderWatchdog = new LeaderWatchdog(deps.clock, deps.hasLeader);
  }

  /** Resolves when the client has ended the stream. @throws AspenError `invalid_request` */
  async run(): Promise<void> {
    const { stream } = this.#deps;
    const assembly = new FrameAssembly(protocolLimits.watchRequestBytesMax);
    const cancelTick = this.#deps.ticker.add(() => this.#tick());
    try {
      for await (const chunk of stream) {
        for (const frame of assembly.push(chunk)) this.#receive(decodeWatchStreamRequest(frame));
      }
    } catch (error) {
      if (!(error instanceof DecodeError)) throw error;
      throw new AspenError("invalid_request", `not a frame of this protocol: ${error.message}`, { cause: error });
    } finally {
      cancelTick();
      this.#end();
    }
    await stream.end();
  }

  #end(): void {
    this.#isEnded = true;
    this.#queue = [];
    for (const watchId of [...this.#watches.keys()]) this.#close(watchId);
  }

  #receive(request: WatchStreamRequest): void {
    const { watchId } = request;
    if (request.kind === "close") {
      this.#close(watchId);
      return;
    }
    if (this.#watches.has(watchId)) throw new AspenError("invalid_request", `watch ${watchId} is open already`);
    const { openWatches, authorize, stream } = this.#deps;
    try {
      assertWatchFilter(request.filter);
      const opening = { kind: "opening", ticketId: authorize(stream.peerId, request.filter) } as const;
      if (this.#watches.size >= protocolLimits.watchesMax) {
        throw new AspenError("resource_exhausted", `a client has at most ${protocolLimits.watchesMax} watches`);
      }
      openWatches.take(opening.ticketId);
      this.#watches.set(watchId, opening);
      this.#open(request, opening).catch((error: unknown) => this.#reject(watchId, error));
    } catch (error) {
      this.#sendEnd(watchId, error);
    }
  }

  async #open(request: OpenWatch, opening: WatchState): Promise<void> {
    const { hub, freshRevision } = this.#deps;
    const { watchId, filter } = request;
    const fromRevision = request.fromRevision ?? (await freshRevision()) + 1;
    // A revision far ahead may come from before a restore, but this node may also just lag. So it catches up with the
    // leader before it rejects.
    if (isForeignPosition(fromRevision, hub.offered)) assertOwnRevision(fromRevision, await freshRevision());
    // The client may have closed the watch during the wait above.
    if (this.#watches.get(watchId) !== opening) return;
    const watcher: Watcher = hub.open({
      filter,
      fromRevision,
      accept: (revision, changes) => {
        const isAccepted = this.#accept(watchId, revision, asRequested(changes, request, hub.logTimeMs));
        if (isAccepted || watcher.state === "ended") return isAccepted;
        this.#behind.add(watcher);
        this.#planCatchUp();
        return false;
      },
      end: (error) => this.#reject(watchId, error),
    });
    this.#watches.set(watchId, { kind: "open", ticketId: opening.ticketId, watcher });
    this.#behind.add(watcher);
    this.#send({ kind: "opened", watchId, fromRevision });
    this.#isProgressDue ||= isProgressRequest(filter);
    this.#planCatchUp();
  }

  #close(watchId: number): void {
    const state = this.#watches.get(watchId);
    if (state === undefined) return;
    if (state.kind === "open") {
      this.#deps.hub.close(state.watcher);
      this.#behind.delete(state.watcher);
    }
    this.#watches.delete(watchId);
    this.#deps.openWatches.release(state.ticketId);
  }

  #reject(watchId: number, error: unknown): void {
    if (!this.#watches.has(watchId)) return;
    this.#close(watchId);
    this.#sendEnd(watchId, error);
  }

  #sendEnd(watchId: number, error: unknown): void {
    if (!(error instanceof AspenError)) this.#deps.logger.log("error", "a watch failed", { reason: String(error) });
    const { code, message, details } = error instanceof AspenError ? error : new AspenError("internal", "a bug");
    const firstRevision = details["firstRevision"];
    this.#send({
      kind: "ended",
      watchId,
      code,
      message: message.slice(0, protocolLimits.errorMessageBytesMax / 4),
      firstRevision: typeof firstRevision === "number" ? firstRevision : undefined,
    });
  }

  #accept(watchId: number, revision: Revision, changes: readonly KeyChange[]): boolean {
    if (this.#queuedBytes >= this.#deps.queueBytesMax || !this.#deps.writes.hasRoom) return false;
    const knowsDeadlines = this.#deps.stream.header[0] === DEADLINES_VERSION;
    const parts = partsOf(knowsDeadlines ? changes : changes.map(changeWithoutDeadlines));
    for (const [position, part] of parts.entries()) {
      const isLastPart = position === parts.length - 1;
      this.#send({ kind: "changes", watchId, revision, isLastPart, changes: part });
    }
    return true;
  }

  #send(message: WatchStreamEvent): void {
    if (this.#isEnded) return;
    const frame = encodeWatchStreamEvent(message);
    this.#queue.push(frame);
    this.#queuedBytes += frame.byteLength;
    this.#deps.writes.noteEncoded(frame.byteLength);
    if (this.#isWriting) return;
    this.#isWriting = true;
    this.#deps.writes.add(() => void this.#write());
  }

  async #write(): Promise<void> {
    const { stream, clock } = this.#deps;
    try {
      while (this.#queue.length > 0) {
        const frames = this.#queue.splice(0);
        await writeFrames(frames, { stream, clock, isEnded: () => this.#isEnded });
        this.#queuedBytes -= frames.reduce((sum, frame) => sum + frame.byteLength, 0);
        this.#planCatchUp();
      }
    } catch (error) {
      // The failed write is only logged, because `run` gets the same error when it reads from the stream.
      if (!(error instanceof AspenError)) throw error;
      this.#deps.logger.log("debug", "a watch stream ended", { code: error.code });
    } finally {
      this.#isWriting = false;
    }
  }

  /**
   * Queues this stream to read the next page of history, if it has watchers that are behind and its queue is less than
   * half full.
   */
  #planCatchUp(): void {
    const hasRoom = this.#queuedBytes < this.#deps.queueBytesMax / 2;
    if (this.#behind.size === 0 || !hasRoom || this.#isCatchUpDue || this.#isEnded) return;
    this.#isCatchUpDue = true;
    this.#deps.catchUps.add({ behind: this.#behind, onRead: (error) => this.#onHistoryRead(error) });
  }

  #onHistoryRead(error: AspenError | undefined): void {
    if (error !== undefined) {
      this.#deps.stream.abort(error);
      return;
    }
    this.#isCatchUpDue = false;
    for (const watcher of this.#behind) if (watcher.state !== "behind") this.#behind.delete(watcher);
    if (this.#behind.size > 0) this.#planCatchUp();
    else if (this.#isProgressDue) {
      this.#isProgressDue = false;
      this.#send({ kind: "progress", revision: this.#deps.hub.offered });
    }
  }

  #tick(): void {
    const { hub, authorize, stream, isOneOfMany } = this.#deps;
    this.#orAbort(() => {
      authorize(stream.peerId);
      this.#leaderWatchdog.check();
      // Look for new revisions on each tick too, because Raft does not report that it has installed a snapshot.
      hub.noteApplied();
      // A node with many streams skips every second progress notice. That is safe because clients wait at least four
      // periods before they leave a silent node.
      this.#wasProgressSkipped = isOneOfMany() && !this.#wasProgressSkipped;
      if (this.#wasProgressSkipped) return;
      if (this.#behind.size === 0 && this.#queuedBytes === 0) this.#send({ kind: "progress", revision: hub.offered });
    });
  }

  /** Runs the work, and ends the stream with its error if it fails, so that the client can go to another node. */
  #orAbort(work: () => void): void {
    try {
      work();
    } catch (error) {
      if (!(error instanceof AspenError)) throw error;
      this.#deps.stream.abort(error);
    }
  }
}

function asRequested(changes: readonly KeyChange[], request: OpenWatch, logTimeMs: number): readonly KeyChange[] {
  if (!request.withPrevious) return withoutPrevious(changes);
  return request.omitExpiredValues ? changes.map((change) => withoutExpiredValue(change, logTimeMs)) : changes;
}

function withoutExpiredValue(change: KeyChange, logTimeMs: number): KeyChange {
  if (change.kind === "put" || change.previous?.expiry === undefined) return change;
  if (change.previous.expiry.deadlineMs > logTimeMs) return change;
  return { ...change, previous: { ...change.previous, value: NO_BYTES }, isValueOmitted: true };
}

function withoutPrevious(changes: readonly KeyChange[]): readonly KeyChange[] {
  return changes.map((change) =>
    change.kind === "put" ? { kind: "put", entry: change.entry } : { kind: "delete", key: change.key },
  );
}

/** Splits the changes of a revision into parts that fit in a frame. */
function partsOf(changes: readonly KeyChange[]): readonly (readonly KeyChange[])[] {
  const parts: KeyChange[][] = [];
  let part: KeyChange[] = [];
  let partBytes = 0;
  for (const change of changes) {
    part.push(change);
    partBytes += keyChangeBytes(change);
    if (partBytes < protocolLimits.watchPartBytes && part.length < protocolLimits.watchPartChangesMax) continue;
    parts.push(part);
    part = [];
    partBytes = 0;
  }
  return part.length === 0 ? parts : [...parts, part];
}

/** Rejects a revision that comes from before a restore or a recovery of the cluster. @throws AspenError `compacted` */
function assertOwnRevision(fromRevision: Revision, revision: Revision): void {
  if (!isForeignPosition(fromRevision, revision)) return;
  const message = `revision ${fromRevision} is from before a restore or a recovery; this cluster is at ${revision}`;
  throw new AspenError("compacted", message, { details: { firstRevision: revision + 1 } });
}
