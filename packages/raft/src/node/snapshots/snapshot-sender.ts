import type {
  LogIndex,
  NodeId,
  PeerId,
  SnapshotMeta,
  SnapshotSource,
  StateMachine,
  Transport,
  TransportStream,
} from "@aspenjs/ports";
import { AspenError, type Clock, type Logger } from "@aspenjs/runtime";
import { isError } from "@aspenjs/runtime/internal";
import type { Effect } from "../../core/effect.ts";
import type { RaftEvent } from "../../core/event.ts";
import { decodeAnswer, decodeReport, encodeOffer, REPAIR_TERM } from "../../wire/snapshot-codec.ts";
import { limits } from "../limits.ts";
import type { RaftNodeDeps } from "../raft-node-options.ts";
import { StallGuard } from "./stall-guard.ts";

type SnapshotRequest = Extract<Effect, { readonly kind: "sendSnapshot" }>;

const OVERTAKEN = "more was written during the transfer than a snapshot holds; the follower gets a newer one";

export interface SnapshotSenderDeps {
  readonly stateMachine: StateMachine<unknown>;
  readonly transport: Transport;
  readonly protocol: string;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly background: NonNullable<RaftNodeDeps<unknown>["background"]>;
  readonly peerIdOf: (nodeId: NodeId) => PeerId | undefined;
  /**
   * Returns the index of the last purged entry. A snapshot that ends earlier is useless: a follower would still lack
   * entries.
   */
  readonly purgedIndex: () => LogIndex;
  /** Whether the log has grown so much since this snapshot that it cannot be kept for a follower that installs it. */
  readonly isOvertaken: (meta: SnapshotMeta) => boolean;
  readonly onEvent: (event: RaftEvent) => void;
}

/** Streams snapshots to followers that need entries which the log no longer has: one transfer at a time to each. */
export class SnapshotSender {
  readonly #deps: SnapshotSenderDeps;
  readonly #sending = new Map<NodeId, AbortController>();
  /**
   * Whether the latest snapshot was refused or could not be read. It may then be damaged, and is not reused unchecked.
   */
  #isInDoubt = false;

  constructor(deps: SnapshotSenderDeps) {
    this.#deps = deps;
  }

  /**
   * Starts sending a snapshot to a follower. A running transfer to the same node id is aborted, because it was meant
   * for an earlier member with that id.
   */
  send(request: SnapshotRequest): void {
    const { to } = request;
    this.#sending.get(to)?.abort();
    const controller = new AbortController();
    this.#sending.set(to, controller);
    void this.#transfer(request, controller.signal)
      .catch((error: unknown) => {
        const level = controller.signal.aborted ? "debug" : "warn";
        this.#deps.logger.log(level, "snapshot not delivered", { to, reason: String(error) });
        return undefined;
      })
      .then((matched) => this.#finish(request, controller, matched));
  }

  /**
   * Sends a snapshot to a member that has asked for one. Any node may do so, whatever its role.
   * @throws AspenError unless the member has installed it
   */
  async sendForRepair(to: NodeId, indexMin: LogIndex, signal: AbortSignal): Promise<void> {
    const { transport, protocol, peerIdOf } = this.#deps;
    const peerId = peerIdOf(to);
    if (peerId === undefined) throw new AspenError("unavailable", "the member's peer id is not known");
    const source = await this.#openSource(indexMin);
    try {
      const offer = encodeOffer({ term: REPAIR_TERM, meta: source.meta });
      const stream = await transport.openStream(peerId, protocol, offer, { deadlineMs: limits.snapshotOpenMs, signal });
      // The member keeps its own log, so the snapshot stays useful however much is written meanwhile.
      await this.#stream(to, stream, source, signal, () => false);
    } finally {
      await source.close();
    }
  }

  /** Aborts all transfers to followers, because this node has stopped leading or shuts down. */
  abortAll(): void {
    for (const controller of this.#sending.values()) controller.abort();
  }

  #finish({ to, transfer }: SnapshotRequest, controller: AbortController, matched: LogIndex | undefined): void {
    if (this.#sending.get(to) === controller) this.#sending.delete(to);
    if (controller.signal.aborted) return;
    if (matched !== undefined) {
      this.#deps.onEvent({ kind: "snapshotSent", to, transfer, matched });
      return;
    }
    // The failure is reported after a delay, which limits the rate of retries: once the core has the report, it
    // requests a new transfer at the follower's next answer.
    this.#deps.clock.setTimer(limits.snapshotRetryMs, () => {
      this.#deps.onEvent({ kind: "snapshotSent", to, transfer, matched: undefined });
    });
  }

  async #transfer({ to, term, transfer }: SnapshotRequest, signal: AbortSignal): Promise<LogIndex> {
    const peerId = this.#deps.peerIdOf(to);
    if (peerId === undefined) throw new AspenError("unavailable", "the follower's peer id is not known");
    const source = await this.#openSource(this.#deps.purgedIndex());
    try {
      const { meta } = source;
      if (signal.aborted) throw new AspenError("shutting_down", "this node no longer leads");
      this.#deps.onEvent({ kind: "snapshotSending", to, transfer, lastIncluded: meta.lastIncluded });
      const stream = await this.#deps.transport.openStream(peerId, this.#deps.protocol, encodeOffer({ term, meta }), {
        deadlineMs: limits.snapshotOpenMs,
        signal,
      });
      return await this.#stream(to, stream, source, signal, this.#deps.isOvertaken);
    } finally {
      await source.close();
    }
  }

  /** Opens the latest snapshot. It takes a new one first if the latest ends before `indexMin`, or may be damaged. */
  async #openSource(indexMin: LogIndex): Promise<SnapshotSource> {
    const { stateMachine } = this.#deps;
    const latest = stateMachine.latestSnapshot;
    if (latest === undefined || latest.lastIncluded.index < indexMin || this.#isInDoubt) {
      this.#isInDoubt = false;
      const outcome = await stateMachine.takeSnapshot();
      if (outcome.kind === "fault") {
        throw new AspenError("internal", outcome.fault.message, { cause: outcome.fault });
      }
    }
    const source = await stateMachine.openSnapshot();
    if (source === undefined) throw new AspenError("internal", "the snapshot just taken is gone");
    return source;
  }

  async #stream(
    to: NodeId,
    stream: TransportStream,
    source: SnapshotSource,
    signal: AbortSignal,
    isOvertaken: (meta: SnapshotMeta) => boolean,
  ): Promise<LogIndex> {
    const guard = new StallGuard(this.#deps.clock, limits.snapshotStallMs, (error) => stream.abort(error));
    const onAbort = () => stream.abort(new AspenError("shutting_down", "this node no longer leads"));
    signal.addEventListener("abort", onAbort, { once: true });
    try {
      const incoming = stream[Symbol.asyncIterator]();
      const answer = decodeAnswer(await nextChunk(incoming));
      if (answer.offset === undefined) {
        await stream.end();
        return answer.matched;
      }
      this.#deps.logger.log("info", "sending snapshot", { to, bytes: source.meta.byteLength, offset: answer.offset });
      await sendChunks(stream, source, answer.offset, this.#deps.background, () => {
        guard.touch();
        if (isOvertaken(source.meta)) throw new AspenError("unavailable", OVERTAKEN);
      });
      const report = decodeReport(await nextChunk(incoming));
      if (!report.isInstalled) throw new AspenError("internal", `the follower refused it: ${report.reason}`);
      return report.matched;
    } catch (error) {
      if (AspenError.isCode(error, "internal")) this.#isInDoubt = true;
      stream.abort(isError(error) ? error : new Error(String(error)));
      throw error;
    } finally {
      signal.removeEventListener("abort", onAbort);
      guard.end();
    }
  }
}

async function sendChunks(
  stream: TransportStream,
  source: SnapshotSource,
  start: number,
  background: SnapshotSenderDeps["background"],
  onProgress: () => void,
): Promise<void> {
  let offset = start;
  while (offset < source.meta.byteLength) {
    const from = offset;
    offset += await background.run(() => sendChunk(stream, source, from));
    if (globalThis.aspenFaultPoint?.("raft/snapshot-cut") === true) throw new AspenError("unavailable", "cut off");
    onProgress();
  }
  await stream.end();
  // Restart the stall timer, because the follower now verifies and installs the snapshot, which may take long.
  onProgress();
}

/** Returns the number of bytes that it has sent. */
async function sendChunk(stream: TransportStream, source: SnapshotSource, offset: number): Promise<number> {
  const isTiny = globalThis.aspenFaultPoint?.("raft/tiny-snapshot-chunk") === true;
  const outcome = await source.read(offset, isTiny ? 32 : limits.snapshotChunkBytes);
  if (outcome.kind === "fault") throw new AspenError("internal", outcome.fault.message, { cause: outcome.fault });
  if (outcome.bytes.byteLength === 0) throw new AspenError("internal", "the snapshot ended early");
  await stream.write(outcome.bytes);
  return outcome.bytes.byteLength;
}

async function nextChunk(incoming: AsyncIterator<Uint8Array>): Promise<Uint8Array> {
  const next = await incoming.next();
  if (next.done === true) throw new AspenError("unavailable", "the follower ended the stream early");
  return next.value;
}
