/**
 * Carries all watches of a client on one stream. When the stream ends or the node sends nothing for too long, every
 * watch continues from its position on another node.
 *
 * CW4  A watch for which the node has no room fails alone, and at once. The exception is watches that move here from
 *      another node: if this node has opened none of them, they all move on to the next node.
 * CW5  A watch fails when the cluster is behind a revision that the watch has seen. It would miss all changes up to
 *      there.
 */
import type { CallOptions, Watch, WatchRequest } from "@aspenjs/kv";
import { assertWatchRequest } from "@aspenjs/kv/internal";
import { PROTOCOL_IDS, protocolLimits } from "@aspenjs/protocol";
import {
  DEADLINES_VERSION,
  decodeWatchStreamEvent,
  encodeWatchStreamRequest,
  joinFrames,
  type WatchEnded,
  type WatchStreamEvent,
} from "@aspenjs/protocol/internal";
import { AspenError } from "@aspenjs/runtime";
import { abandonedError, isRetryable } from "@aspenjs/runtime/internal";
import { deadlineOf } from "../calls/pending-call.ts";
import { limits } from "../limits.ts";
import type { MinimumRevision } from "../sending/minimum-revision.ts";
import { historyCheck, ReconnectingStream, wentBack, type ChangeStreamOptions } from "./reconnecting-stream.ts";
import { RemoteWatch } from "./remote-watch.ts";

export interface WatchMultiplexerOptions extends ChangeStreamOptions {
  readonly deadlineMsDefault: number;
  readonly minimumRevision: MinimumRevision;
}

export class WatchMultiplexer {
  readonly #stream: ReconnectingStream;
  readonly #watches = new Set<RemoteWatch>();
  /** The watches on the current stream. */
  readonly #byId = new Map<number, RemoteWatch>();
  readonly #ids = new Map<RemoteWatch, number>();
  #nextId = 1;
  /** Frames that have not been written to the stream yet. */
  #outbox: Uint8Array[] = [];
  #isWriting = false;
  /** Whether the node has opened a watch on the current stream. */
  #hasOpenedWatch = false;
  /** Whether the node speaks version 2 of the watch protocol, in which entries have deadlines. */
  #knowsDeadlines = false;
  /** How many progress notices have arrived since the client last had a watch. */
  #idleNotices = 0;
  readonly #options: WatchMultiplexerOptions;
  readonly #checkHistory: () => void;
  #isClosed = false;

  constructor(options: WatchMultiplexerOptions) {
    this.#options = options;
    this.#checkHistory = historyCheck(options, () => {
      const before = Array.from(this.#watches, (watch) => [watch, watch.seenRevision] as const);
      return ({ revision }) => {
        for (const [watch, seen] of before) if (revision < seen) watch.fail(wentBack("revision", seen, revision));
      };
    });
    this.#stream = new ReconnectingStream(options, {
      name: "watches",
      protocol: PROTOCOL_IDS.watch,
      frameBytesMax: protocolLimits.watchEventBytesMax,
      isWanted: () => this.#watches.size > 0,
      header: (knowsDeadlines) => Uint8Array.from(knowsDeadlines ? [DEADLINES_VERSION] : []),
      onOpened: (knowsDeadlines) => this.#onStreamOpened(knowsDeadlines),
      onFrame: (frame) => this.#onEvent(decodeWatchStreamEvent(frame)),
      onLost: () => this.#onStreamLost(),
      onFull: (error) => {
        for (const watch of [...this.#watches]) if (watch.isOpening) watch.fail(error);
      },
      onFailed: (error) => this.failAll(error),
    });
  }

  get watchCount(): number {
    return this.#watches.size;
  }

  /** Opens a watch on the shared stream. @throws AspenError as `KeyValueStore.watch` does */
  async open(request: WatchRequest, options?: CallOptions): Promise<Watch> {
    assertWatchRequest(request);
    if (this.#isClosed) throw new AspenError("shutting_down", "the client is closed");
    this.#assertRoom();
    const { signal } = options ?? {};
    const watch = new RemoteWatch({
      request,
      clock: this.#options.clock,
      deadlineMs: deadlineOf(options, this.#options.deadlineMsDefault),
      signal,
      streamError: () => this.#stream.lastError,
      onEnded: (ended) => this.#onWatchEnded(ended),
      onDrained: (drained) => this.#openOnNode(drained),
    });
    this.#watches.add(watch);
    this.#options.gate?.beginWork();
    this.#idleNotices = 0;
    if (signal?.aborted === true) watch.fail(abandonedError(signal));
    else if (this.#stream.stream === undefined) this.#stream.start();
    else this.#openOnNode(watch);
    return watch.opened;
  }

  close(): void {
    this.#isClosed = true;
    this.failAll(new AspenError("shutting_down", "the client was closed"));
    this.#stream.stop();
  }

  failAll(error: AspenError): void {
    for (const watch of [...this.#watches]) watch.fail(error);
  }

  /** Rejects a watch beyond the limit per client, which a node would reject too. */
  #assertRoom(): void {
    const { watchesMax: max } = protocolLimits;
    if (this.#watches.size < max) return;
    const message = `a client has at most ${max} watches; close some, or watch a common prefix`;
    throw new AspenError("resource_exhausted", message, { details: { max }, retryable: false });
  }

  #onStreamOpened(knowsDeadlines: boolean): void {
    this.#knowsDeadlines = knowsDeadlines;
    this.#outbox = [];
    this.#hasOpenedWatch = false;
    for (const watch of this.#watches) if (!watch.isPaused) this.#openOnNode(watch);
  }

  #onStreamLost(): void {
    this.#byId.clear();
    this.#ids.clear();
    for (const watch of this.#watches) watch.onDetached();
  }

  #onEvent(event: WatchStreamEvent): void {
    if (event.kind === "progress") {
      this.#stream.noteServed();
      for (const watch of this.#byId.values()) {
        watch.onProgress(event.revision);
        if (event.revision < watch.seenRevision) this.#checkHistory();
      }
      if (this.#watches.size === 0) this.#idleNotices += 1;
      if (this.#idleNotices >= limits.idleStreamNoticesMax) this.#stream.stop();
      return;
    }
    const watch = this.#byId.get(event.watchId);
    // The client has closed the watch, and the node sent the event before it learned of that.
    if (watch === undefined) return;
    switch (event.kind) {
      case "opened":
        this.#stream.noteServed();
        this.#hasOpenedWatch = true;
        watch.onOpened(event.fromRevision);
        return;
      case "changes":
        this.#options.minimumRevision.raise(event.revision);
        if (!watch.onChanges(event.revision, event.changes, event.isLastPart)) this.#closeOnNode(watch);
        return;
      case "ended":
        this.#detach(watch);
        this.#onEndedByNode(watch, event);
    }
  }

  #onEndedByNode(watch: RemoteWatch, { code, message, firstRevision }: WatchEnded): void {
    const details = firstRevision === undefined ? {} : { firstRevision };
    const error = new AspenError(code, message, { details });
    // If the node has no room, only this watch fails, unless it has moved here and the node has opened no watch at all
    // (CW4).
    const failsAlone = code === "resource_exhausted" && (watch.isOpening || this.#hasOpenedWatch);
    if (isRetryable(code) && !failsAlone) {
      // Throwing moves the stream to another node, which may be able to serve the watch.
      watch.lastRefusal = error;
      throw error;
    }
    // For a new watch the limit is final. For a watch that was open the error stays retryable, because there may be
    // room again when a failed node is back.
    watch.onEnded(failsAlone && watch.isOpening ? new AspenError(code, message, { retryable: false }) : error);
  }

  #openOnNode(watch: RemoteWatch): void {
    if (this.#stream.stream === undefined || this.#ids.has(watch)) return;
    const watchId = this.#nextId;
    this.#nextId += 1;
    this.#byId.set(watchId, watch);
    this.#ids.set(watch, watchId);
    const { filter, withPrevious = false, omitExpiredValues = false } = watch.request;
    const open = { kind: "open", watchId, filter, fromRevision: watch.nextRevision, withPrevious } as const;
    this.#send(
      encodeWatchStreamRequest(omitExpiredValues && this.#knowsDeadlines ? { ...open, omitExpiredValues } : open),
    );
  }

  #closeOnNode(watch: RemoteWatch): void {
    const watchId = this.#detach(watch);
    if (watchId !== undefined) this.#send(encodeWatchStreamRequest({ kind: "close", watchId }));
  }

  /** Ignores later events for the watch. @returns the id that it had on the stream */
  #detach(watch: RemoteWatch): number | undefined {
    const watchId = this.#ids.get(watch);
    if (watchId === undefined) return undefined;
    this.#ids.delete(watch);
    this.#byId.delete(watchId);
    watch.onDetached();
    return watchId;
  }

  #onWatchEnded(watch: RemoteWatch): void {
    this.#watches.delete(watch);
    this.#options.gate?.endWork();
    if (this.#stream.stream !== undefined) this.#closeOnNode(watch);
    // An open stream stays for a while, because applications that wait for locks open one watch after another.
    else if (this.#watches.size === 0) this.#stream.stop();
  }

  #send(frame: Uint8Array): void {
    this.#outbox.push(frame);
    if (this.#isWriting) return;
    this.#isWriting = true;
    queueMicrotask(() => void this.#write());
  }

  async #write(): Promise<void> {
    try {
      while (this.#outbox.length > 0) {
        const { stream } = this.#stream;
        const frames = this.#outbox.splice(0, limits.watchRequestsPerChunk);
        await stream?.write(joinFrames(frames));
      }
    } catch (error) {
      // The stream is aborted so that its reader reconnects. If only the transport's queue is full, reading would not
      // fail by itself.
      if (!(error instanceof AspenError)) throw error;
      this.#stream.stream?.abort(error);
    } finally {
      this.#isWriting = false;
    }
  }
}
