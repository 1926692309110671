/**
 * Keeps a local replica of a document connected to one of its peers, reconnects after failures, and reports the sync
 * state.
 */
import { DocumentSync, type SharedDocument } from "@aspenjs/docs-crdt";
import { News } from "@aspenjs/docs-crdt/internal";
import { assertKnownOptions, refusalOfOptions } from "@aspenjs/kv/internal";
import type { PeerAddress, PeerEvent, PeerId, Transport } from "@aspenjs/ports";
import { AspenError, type CancelTimer, type Clock, type Logger, type Random } from "@aspenjs/runtime";
import { unlessAborted } from "@aspenjs/runtime/internal";
import { Notifier, publicClass, passThrough } from "@aspenjs/store-kit/internal";
import { limits } from "../limits.ts";
import { Alarm } from "./alarm.ts";
import { connectToAny } from "./connect-to-any.ts";
import { PeerSync, type PeerSyncEnd } from "./peer-sync.ts";
import {
  asAspenError,
  closedError,
  noPeersError,
  refusedError,
  replacedError,
  unreachableError,
} from "./sync-errors.ts";
import type { SyncHandle, SyncState } from "./sync-handle.ts";
import { ValueChannel } from "./value-channel.ts";

export interface RunningSyncDeps {
  readonly document: SharedDocument;
  /** The peers to connect to. By default they come from the document's current ticket. */
  readonly peers?: readonly PeerAddress[] | undefined;
  /** A transport that is not started yet. The synchronization starts it, and stops it when it ends. */
  readonly transport: Transport;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  /** Registers a listener for signs that the network may be back, and returns a function that removes the listener. */
  readonly onWake: (listener: () => void) => () => void;
  /** Whether the browser reports that the device has no network. It may be wrong, and a peer may be on this device. */
  readonly isOffline: () => boolean;
}

type ErrorState = Extract<SyncState, { readonly error: AspenError }>;

export class RunningSync implements SyncHandle {
  static {
    publicClass({ whenSynced: passThrough(1) }, this.prototype);
  }

  readonly subscribe: SyncHandle["subscribe"];
  readonly getSnapshot: SyncHandle["getSnapshot"];
  readonly #deps: RunningSyncDeps;
  readonly #sync: DocumentSync;
  readonly #values: ValueChannel;
  readonly #notifier: Notifier;
  readonly #changes = new News();
  readonly #retry: Alarm;
  #snapshot: SyncState = Object.freeze({ kind: "connecting" });
  #peerSync: PeerSync | undefined;
  /**
   * The failure of the last round of attempts. It is still reported during the next round, so that the state does not
   * flicker.
   */
  #lastFailure: ErrorState | undefined;
  /** The last state, once the synchronization has ended. */
  #end: ErrorState | undefined;
  readonly #ended = Promise.withResolvers<void>();
  #ticket: { readonly author: string; readonly prefixes: readonly string[] };
  /**
   * Whether a new ticket has already been tried without a pause since the last successful sync. `#failedRounds` counts
   * the rounds over all peers that failed since then.
   */
  #hasRetried = false;
  #failedRounds = 0;
  /** The failed round in which a new ticket was last requested. The requests get rarer as long as no ticket helps. */
  #lastRenewalRound = 0;
  #cancelTicketCheck: CancelTimer | undefined;
  #running: Promise<void> = Promise.resolve();

  static async start(deps: RunningSyncDeps): Promise<RunningSync> {
    const sync = new RunningSync(deps);
    await deps.transport.start();
    sync.#running = sync.#run();
    return sync;
  }

  private constructor(deps: RunningSyncDeps) {
    const { document, transport, clock, random, logger } = deps;
    this.#deps = deps;
    this.#ticket = { author: document.author, prefixes: document.replica.prefixes };
    const mayAsk = (peerId: PeerId): boolean => peerId === this.#peerSync?.peerId;
    this.#sync = new DocumentSync({ transport, clock, random, logger, mayAsk });
    const mayRead = (peerId: PeerId, hash: string): boolean => this.#sync.mayRead(peerId, hash);
    this.#values = new ValueChannel({ document, transport, clock, mayRead });
    this.#retry = new Alarm(clock);
    this.#notifier = new Notifier(clock);
    const { subscribe, getSnapshot } = this.#notifier.subscribable(() => this.#snapshot);
    this.subscribe = subscribe;
    this.getSnapshot = getSnapshot;
  }

  async whenSynced(options: { readonly signal?: AbortSignal | undefined } = {}): Promise<void> {
    assertKnownOptions(options, ["signal"], "sync.whenSynced({ signal })");
    for (this.#update(); this.#snapshot.kind !== "synced"; await unlessAborted(this.#changes.next, options.signal)) {
      if (this.#end !== undefined) throw this.#end.error;
      if (this.#snapshot.kind === "failed") throw this.#snapshot.error;
    }
  }

  async close(): Promise<void> {
    const refusal = refusalOfOptions("close", arguments);
    if (refusal !== undefined) return refusal;
    this.#finish({ kind: "offline", error: closedError() });
    await this.#running;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  async #run(): Promise<void> {
    const { document, transport, onWake, random } = this.#deps;
    const stopWaking = onWake(() => {
      document.replica.renewal?.wake();
      this.#retry.ring();
      this.#peerSync?.forceComparison();
    });
    transport.onPeerEvent((event) => this.#onPeerEvent(event));
    try {
      this.#sync.add(document);
      this.#checkTicket();
      void this.#follow(document.replica.news);
      void this.#follow(document.replica.arrivals);
      void this.#follow(document.unsaved.news);
      for (let delayMs: number = limits.syncRetryMsMin; this.#end === undefined;) {
        if (await this.#tryPeers()) delayMs = limits.syncRetryMsMin;
        this.#update();
        if (this.#end === undefined) await this.#clearMarks();
        const hasWoken = await this.#pause(delayMs / 2 + random.below(delayMs / 2));
        delayMs = hasWoken ? limits.syncRetryMsMin : this.#delayAfter(delayMs);
      }
    } catch (error) {
      this.#finish({ kind: "failed", error: asAspenError(error) });
    } finally {
      stopWaking();
      await transport.stop();
    }
  }

  /**
   * Waits before the next round of attempts.
   * @returns whether the pause ended early, because the network may be back
   */
  async #pause(delayMs: number): Promise<boolean> {
    const { isOffline } = this.#deps;
    // The delay is capped, because it may be a long offline delay although the device came online during the last
    // attempt.
    if (!isOffline()) return await this.#retry.pause(Math.min(delayMs, this.#delayAfter(delayMs)));
    for (let leftMs = delayMs; leftMs > 0; leftMs -= limits.syncOnlineCheckMs) {
      if ((await this.#retry.pause(Math.min(leftMs, limits.syncOnlineCheckMs))) || !isOffline()) return true;
    }
    return false;
  }

  #delayAfter(delayMs: number): number {
    if (this.#deps.isOffline()) return Math.min(limits.syncOfflineRetryFactor * delayMs, limits.syncOfflineRetryMsMax);
    return Math.min(
      2 * delayMs,
      this.#lastFailure?.kind === "failed" ? limits.syncRefusedRetryMsMax : limits.syncRetryMsMax,
    );
  }

  /**
   * Tries each peer once, and synchronizes with the first that works until the connection ends. A refusal is not final,
   * because that peer may only lag behind the others.
   * @returns whether to reset the back-off, because a connection has lasted a while or there is a new ticket
   */
  async #tryPeers(): Promise<boolean> {
    const { document, random, clock, peers = document.peers } = this.#deps;
    const { membership, renewal } = document.replica;
    const first = random.below(Math.max(1, peers.length));
    let untried = [...peers.slice(first), ...peers.slice(0, first)];
    let refusal: AspenError | undefined;
    let failure = noPeersError();
    while (untried.some(({ addresses }) => addresses.length > 0) && this.#end === undefined) {
      const found = await connectToAny(this.#deps, untried);
      if (found instanceof AspenError) {
        failure = found;
        break;
      }
      const startMs = clock.nowMs();
      const { kind, error, hasCompared } = await this.#stayWith(found.peerId);
      if (hasCompared && kind === "lost") return clock.nowMs() - startMs >= limits.syncRetryMsMax;
      // Any other refusal is preferred to `missing`, so that the document counts as deleted only if every rejecting
      // peer says so.
      if (kind === "refused" && (refusal === undefined || error.details["reason"] !== "missing")) refusal = error;
      failure = error;
      untried = untried.filter(({ peerId }) => peerId !== found.named);
    }
    const isHopeless = ["unsupported", "forbidden", "invalid_request"].includes(failure.code);
    const isRefused = refusal?.code === "not_found" || refusal?.code === "forbidden";
    this.#noteFailedRound(isRefused || isHopeless || "answeredBy" in failure.details);
    // After a refusal, the ticket is renewed before a failure is reported, because a new ticket may be accepted.
    if (isRefused && this.#end === undefined) await Promise.race([renewal?.renewIfDue(), this.#ended.promise]);
    if (document.replica.membership.author.id !== membership.author.id && !this.#hasRetried) {
      this.#hasRetried = true;
      return true;
    }
    // Unknown nodes answer, and new tickets are for another document. So the cluster was recreated, and no node can
    // report the deletion itself.
    const cause = renewal?.failure?.cause;
    if ("answeredBy" in failure.details && AspenError.isCode(cause, "conflict")) refusal ??= replacedError();
    const error = refusal === undefined ? failure : refusedError(refusal, renewal?.failure);
    this.#lastFailure =
      refusal !== undefined || isHopeless
        ? { kind: "failed", error }
        : { kind: "offline", error: unreachableError(error) };
    return false;
  }

  #noteFailedRound(isTicketSuspect: boolean): void {
    this.#failedRounds += 1;
    if (this.#failedRounds < Math.max(4 * this.#lastRenewalRound, isTicketSuspect ? 0 : limits.syncSilentRoundsMax)) {
      return;
    }
    this.#lastRenewalRound = this.#failedRounds;
    this.#deps.document.replica.renewal?.doubt();
  }

  #checkTicket(): void {
    const { document, clock } = this.#deps;
    const { renewal } = document.replica;
    if (renewal === undefined) return;
    this.#cancelTicketCheck = clock.setTimer(limits.syncTicketCheckMs, () => this.#checkTicket());
    void renewal.renewIfDue();
  }

  /**
   * Reacts to a renewed ticket. The next comparison presents it to the peer. If its key prefixes differ, the connection
   * is closed instead, because they are fixed per connection.
   */
  #followTicket(): void {
    const { document, transport } = this.#deps;
    const { membership, prefixes } = document.replica;
    if (membership.author.id === this.#ticket.author) return;
    const hasSameKeys = prefixes.join("\0") === this.#ticket.prefixes.join("\0");
    this.#ticket = { author: membership.author.id, prefixes };
    if (this.#peerSync === undefined) this.#retry.ring();
    else if (hasSameKeys) this.#peerSync.forceComparison();
    else void transport.disconnect(this.#peerSync.peerId);
  }

  async #stayWith(peerId: PeerId): Promise<PeerSyncEnd & { readonly hasCompared: boolean }> {
    const onChange = (): void => this.#update();
    const peerSync = new PeerSync({ ...this.#deps, sync: this.#sync, values: this.#values, onChange }, peerId);
    this.#peerSync = peerSync;
    this.#dropOthers();
    this.#update();
    const end = await peerSync.run();
    this.#peerSync = undefined;
    if (peerSync.hasCompared) {
      this.#lastFailure = undefined;
      this.#hasRetried = false;
      this.#failedRounds = 0;
      this.#lastRenewalRound = 0;
    }
    this.#update();
    return { ...end, hasCompared: peerSync.hasCompared };
  }

  /**
   * Unmarks large values that were marked as missing but are now in the store, which they can reach without any peer.
   */
  async #clearMarks(): Promise<void> {
    try {
      await this.#values.findMissing();
    } catch (error) {
      this.#lastFailure = { kind: "failed", error: asAspenError(error) };
      this.#update();
    }
  }

  #onPeerEvent({ kind }: PeerEvent): void {
    if (kind === "connected") this.#dropOthers();
    this.#peerSync?.review();
    this.#update();
  }

  /** Disconnects all peers but the one in use, because parallel dials that lost the race still connect. */
  #dropOthers(): void {
    const { transport } = this.#deps;
    const used = this.#peerSync?.peerId;
    if (used === undefined) return;
    for (const peerId of transport.connectedPeers) if (peerId !== used) void transport.disconnect(peerId);
  }

  async #follow(news: News): Promise<void> {
    while (this.#end === undefined && !news.isOver) {
      await news.next;
      this.#followTicket();
      this.#peerSync?.review();
      this.#update();
    }
  }

  #finish(end: ErrorState): void {
    if (this.#end !== undefined) return;
    this.#end = end;
    this.#sync.close();
    this.#cancelTicketCheck?.();
    this.#ended.resolve();
    this.#retry.ring();
    // Stopping the transport ends the dials and requests that `#run` waits for. The error is ignored here, because
    // `#run` awaits the same stop.
    this.#deps.transport.stop().catch(() => {});
    this.#peerSync?.review();
    this.#update();
  }

  #update(): void {
    const state = this.#end ?? this.#currentState();
    if (isSameState(state, this.#snapshot)) return;
    this.#snapshot = Object.freeze(state);
    this.#notifier.changed();
    this.#changes.announce();
  }

  #currentState(): SyncState {
    const { replica } = this.#deps.document;
    try {
      replica.assertUsable();
    } catch (error) {
      const end = { kind: replica.news.isOver ? "offline" : "failed", error: asAspenError(error) } as const;
      this.#finish(end);
      return end;
    }
    if (this.#peerSync?.hasCompared === true) return this.#withUnsaved(this.#peerSync.state);
    if (this.#peerSync !== undefined && this.#lastFailure?.kind !== "failed") return { kind: "syncing" };
    return this.#lastFailure ?? { kind: "connecting" };
  }

  /**
   * Accounts for edits that a `YjsProvider` has not saved yet. The replicas can be equal although neither has those
   * edits.
   */
  #withUnsaved(state: SyncState): SyncState {
    const unsaved = this.#deps.document.unsaved.state;
    if (unsaved.kind === "saved" || state.kind === "failed") return state;
    return unsaved.kind === "failed" ? unsaved : { kind: "syncing" };
  }
}

/**
 * Whether two states count as the same for listeners. The message of `offline` is ignored, because it changes with each
 * attempt.
 */
function isSameState(left: SyncState, right: SyncState): boolean {
  if (!("error" in left && "error" in right) || left.kind !== right.kind) return left.kind === right.kind;
  return (
    left.error.code === right.error.code && (left.kind === "offline" || left.error.message === right.error.message)
  );
}
