/**
 * A stream to one node at a time. When the stream ends or the node sends nothing for too long, it connects to another
 * node. It tries every endpoint once, which is called a round, before it backs off. The stream fails for good on an
 * error that every other node would return too.
 */
import { DecodeError } from "@aspenjs/codec";
import type { GetResult } from "@aspenjs/kv";
import type { TransportStream } from "@aspenjs/ports";
import { FrameAssembly, type ProtocolId } from "@aspenjs/protocol/internal";
import { AspenError, type CancelTimer, type Clock, type ErrorCode, type Logger, type Random } from "@aspenjs/runtime";
import { isError, outsideContext } from "@aspenjs/runtime/internal";
import { backOffMs, isOutsideCluster } from "../calls/retry-policy.ts";
import type { ClientTransport } from "../connections/client-transport.ts";
import { startEnded, type ConnectionGate } from "../connections/connection-gate.ts";
import type { Endpoint, EndpointSelector } from "../connections/endpoint-selector.ts";
import { isNodeFull, type NodeConnection, type NodeConnections } from "../connections/node-connections.ts";
import { limits } from "../limits.ts";

export interface StreamOptions {
  readonly transport: ClientTransport;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly endpoints: EndpointSelector;
  readonly connections: NodeConnections;
  /** Returns why no node can answer at the moment, if that is known. */
  readonly obstacle?: (() => AspenError | undefined) | undefined;
  readonly gate?: ConnectionGate | undefined;
}

export interface ChangeStreamOptions extends StreamOptions {
  /** Reads the cluster's current revision and log index, by a linearizable read of some key that the ticket allows. */
  readonly readPosition: () => Promise<GetResult>;
}

/**
 * Returns a function to call when a node is behind what the client has already seen. The node may only lag, or the
 * cluster's data may have been replaced by an older version. A linearizable read tells which.
 * @param prepare runs before the read to note what the client has seen, and returns the function that compares this
 * with the result
 */
export function historyCheck(
  { readPosition, logger }: ChangeStreamOptions,
  prepare: () => (position: GetResult) => void,
): () => void {
  let checking: Promise<void> | undefined;
  const onFailed = (error: unknown): void => logger.log("debug", "the cluster's position is not known yet", { error });
  return () => {
    checking ??= readPosition()
      .then(prepare(), onFailed)
      .finally(() => (checking = undefined));
  };
}

export function wentBack(what: string, seen: number, current: number): AspenError {
  const message = `the cluster has gone back from ${what} ${seen} to ${current}: its data was replaced. Read the keys again`;
  return new AspenError("conflict", message, { details: { seen, current }, retryable: false });
}

/** The consumer of a `ReconnectingStream`: all watches of a client, or one subscription to the log. */
export interface StreamUser {
  /** What log lines call the consumer, such as "watches". */
  readonly name: string;
  readonly protocol: ProtocolId;
  readonly frameBytesMax: number;
  /** Whether the stream is still needed. */
  readonly isWanted: () => boolean;
  readonly header: (knowsDeadlines: boolean) => Uint8Array;
  readonly onOpened: (knowsDeadlines: boolean) => void;
  /** Handles one frame of the stream. @throws AspenError to make the stream continue on another node */
  readonly onFrame: (frame: Uint8Array) => void;
  /** Resolves when the consumer can take another chunk of the stream. Without it, there is no backpressure. */
  readonly waitForRoom?: () => Promise<void>;
  /** Called when a stream has ended. Another stream may follow. */
  readonly onLost: () => void;
  /**
   * Called when all nodes have failed, and one rejected because of its limit of clients. Attempts go on while
   * `isWanted` is true.
   */
  readonly onFull?: (error: AspenError) => void;
  /** Called when the stream has failed for good, so that no other stream will follow. */
  readonly onFailed: (error: AspenError) => void;
}

const NONE_TRIED: ReadonlySet<string> = new Set();
const WITHOUT_REASON: ReadonlySet<ErrorCode> = new Set(["unavailable", "timeout", "shutting_down"]);

export class ReconnectingStream {
  readonly #options: StreamOptions;
  readonly #user: StreamUser;
  /** Endpoints that have failed since a node last served the stream. */
  readonly #tried = new Set<string>();
  #stream: TransportStream | undefined;
  #isRunning = false;
  #isWaitingForRoom = false;
  #heardMs = 0;
  #openedMs = 0;
  #failures = 0;
  /** A non-retryable error of a node. It ends the stream unless one of the remaining nodes serves it. */
  #refusal: AspenError | undefined;
  /**
   * Whether every node that was tried since the last back-off has answered that it was removed, or belongs to another
   * cluster. Once that is true of all endpoints, the stream fails, because trying again cannot help.
   */
  #areAllOutside = true;
  #lastError: AspenError | undefined;
  #isServed = false;
  #hasRepeatedHello = false;
  #endBackOff: () => void = () => {};

  constructor(options: StreamOptions, user: StreamUser) {
    this.#options = options;
    this.#user = user;
  }

  get stream(): TransportStream | undefined {
    return this.#stream;
  }

  /** Why the latest stream ended, or could not be opened. A refusal of a node counts more than a lost connection. */
  get lastError(): AspenError | undefined {
    return this.#options.obstacle?.() ?? this.#options.gate?.lastError() ?? this.#lastError;
  }

  start(): void {
    if (!this.#isRunning) void outsideContext(() => this.#run());
  }

  /**
   * Notes that the node serves the stream, so that earlier failures no longer count. Nodes that failed are still tried
   * last until the stream has lasted a while, because a node without a leader also opens streams, and ends them after a
   * few seconds.
   */
  noteServed(): void {
    if (this.#options.clock.nowMs() - this.#openedMs >= limits.streamProvenMs) this.#tried.clear();
    this.#isServed = true;
    this.#areAllOutside = false;
    this.#hasRepeatedHello = false;
    this.#failures = 0;
    this.#refusal = undefined;
    this.#lastError = undefined;
  }

  /** Ends the stream, because it is not needed any more. */
  stop(): void {
    const stream = this.#stream;
    this.#stream = undefined;
    this.#endBackOff();
    stream?.abort(new AspenError("shutting_down", `the client has no ${this.#user.name} any more`));
  }

  async #run(): Promise<void> {
    this.#isRunning = true;
    // The state is reset, because the failures of an earlier run must not affect this one.
    this.#isServed = false;
    this.#hasRepeatedHello = false;
    this.#refusal = undefined;
    while (this.#user.isWanted()) {
      try {
        await this.#serve();
      } catch (error) {
        if (!(error instanceof AspenError)) {
          this.#fail(new AspenError("internal", "the client failed", { cause: error }));
          break;
        }
        await this.#afterFailure(error);
      }
    }
    this.#isRunning = false;
  }

  /** Chooses a node for one stream. The node counts as tried only if it fails, and not if `stop` ends the stream. */
  async #serve(): Promise<void> {
    const { clock, endpoints, connections, gate } = this.#options;
    if (gate?.isOpen === false) return startEnded(gate);
    const nowMs = clock.nowMs();
    const endpoint =
      endpoints.nearest(this.#tried, nowMs) ??
      connections.homeEndpoint(this.#tried, nowMs) ??
      endpoints.choose(this.#tried, nowMs) ??
      endpoints.choose(NONE_TRIED, nowMs);
    if (endpoint === undefined) throw new AspenError("unavailable", "no address of a node is known");
    try {
      await this.#serveAt(endpoint);
    } catch (error) {
      this.#tried.add(endpoint.key);
      throw error;
    }
  }

  /** Opens one stream and reads it to its end. */
  async #serveAt(endpoint: Endpoint): Promise<void> {
    const { transport, connections } = this.#options;
    const { protocol, isWanted, header } = this.#user;
    const connection = await this.#connect(endpoint);
    if (!isWanted()) return;
    try {
      const opening = { deadlineMs: connections.hasManyClients ? limits.crowdStreamMs : limits.streamOpenMs };
      const stream = await transport.openStream(
        connection.peerId,
        protocol,
        header(connection.knowsDeadlines),
        opening,
      );
      await this.#listen(stream, endpoint, connection);
    } catch (error) {
      if (error instanceof AspenError && error.code === "unauthorized") {
        connections.forget(connection);
        // The ticket of this connection has expired or was revoked. The same node is tried once more with the current
        // ticket, which may be new.
        if (!this.#hasRepeatedHello) {
          this.#hasRepeatedHello = true;
          this.#tried.delete(endpoint.key);
          return;
        }
      }
      throw error;
    }
  }

  async #connect(endpoint: Endpoint): Promise<NodeConnection> {
    const { connections } = this.#options;
    const outcome = connections.find(endpoint) ?? (await connections.dial(endpoint));
    if (outcome.kind === "open") return outcome;
    throw outcome.error;
  }

  async #listen(stream: TransportStream, endpoint: Endpoint, connection: NodeConnection): Promise<void> {
    const { isWanted, onOpened, onLost } = this.#user;
    this.#stream = stream;
    this.#openedMs = this.#options.clock.nowMs();
    this.#heardMs = this.#openedMs;
    const timer: { cancel: CancelTimer } = { cancel: this.#armSilenceTimer(stream, endpoint, () => timer) };
    try {
      if (isWanted()) onOpened(connection.knowsDeadlines);
      else this.stop();
      await this.#read(stream, connection);
      if (this.#stream === stream) throw new AspenError("unavailable", "the node ended the stream");
    } catch (error) {
      const failure = error instanceof DecodeError ? unreadable(error) : error;
      if (isError(failure)) stream.abort(failure);
      // If `stop` has aborted the stream, the error is expected, and is dropped.
      if (this.#stream === stream) throw failure;
    } finally {
      timer.cancel();
      if (this.#stream === stream) this.#stream = undefined;
      onLost();
    }
  }

  async #read(stream: TransportStream, connection: NodeConnection): Promise<void> {
    const { frameBytesMax, onFrame, waitForRoom } = this.#user;
    const { clock, connections } = this.#options;
    const assembly = new FrameAssembly(frameBytesMax);
    for await (const chunk of stream) {
      for (const frame of assembly.push(chunk)) onFrame(frame);
      if (waitForRoom !== undefined) {
        this.#isWaitingForRoom = true;
        await waitForRoom().finally(() => (this.#isWaitingForRoom = false));
      }
      this.#heardMs = clock.nowMs();
      connections.checkManyClients(connection, this.#heardMs);
    }
  }

  async #afterFailure(error: AspenError): Promise<void> {
    const { endpoints, connections, clock, random, logger } = this.#options;
    logger.log("debug", `${this.#user.name} continue on another node`, { code: error.code });
    if (this.#lastError === undefined || !WITHOUT_REASON.has(error.code)) this.#lastError = error;
    const isOutside = isOutsideCluster(error);
    if (!error.retryable && error.code !== "internal" && !isOutside) this.#refusal ??= error;
    this.#areAllOutside &&= isOutside;
    const wasServed = this.#isServed;
    this.#isServed = false;
    if (wasServed && connections.hasManyClients) {
      await this.#pause(limits.streamMoveDelayMsMin + random.below(limits.streamMoveSpreadMs));
    }
    if (endpoints.hasUntried(this.#tried, clock.nowMs())) return;
    // The stream also fails for good if no node belongs to the cluster, because only an operator can change that. A
    // node that this round has skipped as unresponsive may belong to it.
    const hasNoMember = this.#areAllOutside && !endpoints.hasUntried(this.#tried, clock.nowMs(), "all");
    const refusal = this.#refusal ?? (hasNoMember ? error : undefined);
    this.#tried.clear();
    this.#areAllOutside = true;
    if (refusal !== undefined) return this.#fail(refusal);
    if (this.#lastError !== undefined && isNodeFull(this.#lastError)) this.#user.onFull?.(this.#lastError);
    if (!this.#user.isWanted()) return;
    this.#failures += 1;
    await this.#pause(backOffMs(this.#failures - 1, random));
  }

  /** Waits for the delay, or until `stop` is called. */
  async #pause(delayMs: number): Promise<void> {
    if (!this.#user.isWanted()) return;
    const waited = Promise.withResolvers<void>();
    const cancelTimer = this.#options.clock.setTimer(delayMs, waited.resolve);
    this.#endBackOff = waited.resolve;
    await waited.promise;
    cancelTimer();
  }

  #fail(error: AspenError): void {
    this.#refusal = undefined;
    this.#user.onFailed(error);
  }

  /** Ends the stream when the node has sent nothing for `streamSilenceMs`. */
  #armSilenceTimer(
    stream: TransportStream,
    endpoint: Endpoint,
    timer: () => { cancel: CancelTimer },
    isAfterBlock = false,
  ): CancelTimer {
    const { clock, endpoints, connections } = this.#options;
    const dueMs = clock.nowMs() + limits.streamSilenceMs / 2;
    return clock.setTimer(limits.streamSilenceMs / 2, () => {
      // Silence is not the node's fault if this process was blocked (the timer is late) or the consumer has no room,
      // because the client has then not read what the node sent.
      const wasBlocked = !isAfterBlock && clock.nowMs() - dueMs > limits.streamSilenceMs / 8;
      const isSilent =
        clock.nowMs() - this.#heardMs >= (connections.hasManyClients ? limits.crowdStreamMs : limits.streamSilenceMs);
      if (wasBlocked || this.#isWaitingForRoom || !isSilent) {
        timer().cancel = this.#armSilenceTimer(stream, endpoint, timer, wasBlocked);
        return;
      }
      endpoints.markUnresponsive(endpoint, clock.nowMs(), true);
      stream.abort(new AspenError("unavailable", "the node stopped sending events"));
    });
  }
}

function unreadable(cause: DecodeError): AspenError {
  return new AspenError("internal", "an event of the node cannot be read", { cause });
}
