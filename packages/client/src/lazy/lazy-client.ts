/** Builds the ordinary client over a connection that starts at the first call. `lifecycle.ts` says when it starts and stops. */
import type { CallOptions } from "@aspenjs/kv";
import { assertKnownOptions, assertNoSurplus, CALL_FIELDS, refusalOfOptions } from "@aspenjs/kv/internal";
import { AspenError, type Clock } from "@aspenjs/runtime";
import { throwIfAborted, unlessAborted } from "@aspenjs/runtime/internal";
import { createSystemClock, createSystemRandom } from "@aspenjs/runtime/system";
import type { AspenClient } from "../aspen-client.ts";
import { deadlineOf } from "../calls/pending-call.ts";
import type { RetryPolicy } from "../calls/retry-policy.ts";
import { assembleParts, positionRequest, type ClientOptions } from "../connect-client.ts";
import { ClusterAccess } from "../connections/cluster-access.ts";
import { limits } from "../limits.ts";
import { closeSession, createRemoteClient, type RemoteClientParts } from "../remote-client.ts";
import { withPrimitives } from "../with-primitives.ts";
import { DeferredTransport } from "./deferred-transport.ts";
import type { Host } from "./host.ts";
import { Lifecycle, type Connection } from "./lifecycle.ts";

/** A client that starts at its first call, and keeps the process alive only while it has work. */
export interface LazyClient extends AspenClient {
  /** The id of the cluster. @throws AspenError `unavailable` until the client has started */
  readonly clusterId: string;
  /**
   * Starts the client without another call, and resolves when the cluster has answered a read. Unless it has a `deadlineMs`, it
   * waits for as long as the start takes.
   * @throws AspenError as `open` or `connect` does
   */
  ready(options?: CallOptions): Promise<void>;
}

/** The ticket and the transport with which one start of a lazy client reaches the cluster. */
type Route = Pick<ClientOptions, "ticket" | "transport" | "nearest" | "obstacle" | "cache" | "handlerGrace">;

export interface StartContext {
  /** Aborts when the start is not needed any more. */
  readonly signal: AbortSignal;
  /**
   * A clock whose timers do not keep the process alive. Nothing else that the start creates may keep it alive either.
   */
  readonly clock: Clock;
  /** Reports what the start is waiting for. Calls that time out meanwhile give this as the reason. */
  readonly onWaiting: (reason: string) => void;
  /**
   * Reports that a part of the connection keeps the process alive after all, so that the client must stop when it is
   * idle.
   */
  readonly onKeptAlive: () => void;
  /** The last stage of a start. It resolves when a node has accepted the ticket. The caller stops the transport. */
  readonly connect: (route: Route, signal: AbortSignal) => Promise<void>;
}

export interface LazyOptions extends Pick<
  ClientOptions,
  "logger" | "tracing" | "endpoint" | "nearest" | "deadlineMs" | "writeFile" | "tracker"
> {
  /** Whether the node runs on this machine. */
  readonly isLocal?: boolean;
  /** Starts the connection. If it fails, it releases all its resources before it rejects. */
  readonly start: (context: StartContext) => Promise<{ readonly failure?: AbortSignal; stop(): Promise<void> }>;
}

/**
 * Creates a client that starts at its first call.
 * @param readOptions runs at once, but an error that it throws is deferred to each call, because a build tool may load
 * the application without its environment variables
 */
export function createLazyClient(host: Host, readOptions: () => LazyOptions): LazyClient {
  return new LazyConnection(host, optionsOrRefusal(readOptions)).client;
}

/**
 * Defines a property whose value is known only after the client has started, and that throws before. It is not
 * enumerable, so that the client can be printed and copied.
 */
export function defineStartedProperty(client: object, name: string, read: () => unknown): void {
  const get = (): unknown => {
    const value = read();
    if (value !== undefined) return value;
    throw new AspenError("unavailable", `${name} is not known before the client has started; await ready() first`);
  };
  Object.defineProperty(client, name, { get, enumerable: false });
}

function optionsOrRefusal(readOptions: () => LazyOptions): LazyOptions {
  try {
    const options = readOptions();
    deadlineOf(options, limits.deadlineMsDefault);
    return options;
  } catch (error) {
    return { start: () => Promise.reject(error) };
  }
}

class LazyConnection {
  readonly client: LazyClient;
  readonly #host: Host;
  readonly #options: LazyOptions;
  readonly #lifecycle: Lifecycle;
  readonly #transport: DeferredTransport;
  readonly #access: ClusterAccess;
  readonly #parts: RemoteClientParts;
  /** The current ticket and transport. They are set from the last stage of a start until that connection stops. */
  #route: Route | undefined;
  /**
   * The state of a start in progress, for timeout errors: what it waits for, or the retry policy of its attempts to
   * connect.
   */
  #progress: AspenError | RetryPolicy | undefined;
  /** The cluster of the first successful start. */
  #clusterId: string | undefined;
  #closing: Promise<void> | undefined;

  constructor(host: Host, options: LazyOptions) {
    const lifecycle = new Lifecycle({
      host,
      start: (signal) => this.#start(signal),
      failAll: (error) => this.#failAll(error),
    });
    const transport = new DeferredTransport(options.isLocal === true, () => lifecycle.close());
    const given = { ...options, transport, clock: host.backgroundClock, random: createSystemRandom() };
    const attempts = (): RetryPolicy | undefined => (this.#progress instanceof AspenError ? undefined : this.#progress);
    const obstacle = () => (this.#progress instanceof AspenError ? this.#progress : this.#route?.obstacle?.());
    this.#host = host;
    this.#options = options;
    this.#lifecycle = lifecycle;
    this.#transport = transport;
    this.#access = new ClusterAccess(given);
    this.#parts = assembleParts({ ...given, obstacle, ownsTransport: true }, this.#access, {
      get isOpen() {
        return lifecycle.isOpen;
      },
      wait: (resume) => lifecycle.wait(() => resume()),
      beginWork: () => lifecycle.beginWork(),
      endWork: () => lifecycle.endWork(),
      lastError: () => attempts()?.lastError,
      lastRefusal: () => attempts()?.lastRefusal,
    });
    this.client = this.#createClient();
  }

  #createClient(): LazyClient {
    const clock = this.#lifecycle.workClock(createSystemClock());
    const currentGrace = () => this.#route?.handlerGrace;
    const client = withPrimitives(createRemoteClient({ ...this.#parts, clock, currentGrace }, ""));
    const close = client.close.bind(client);
    defineStartedProperty(client, "clusterId", () => this.#options.tracker?.clusterId ?? this.#clusterId);
    return Object.assign(client, {
      ready: (...given: [CallOptions?]) => this.#asWork(() => this.#ready(given)),
      close: (...given: unknown[]) => refusalOfOptions("close", given) ?? (this.#closing ??= this.#asWork(close)),
    });
  }

  async #asWork(work: () => Promise<void>): Promise<void> {
    this.#lifecycle.beginWork();
    try {
      await work();
    } finally {
      this.#lifecycle.endWork();
    }
  }

  async #ready(given: readonly [CallOptions?]): Promise<void> {
    const [options = {}] = given;
    assertNoSurplus<LazyClient["ready"]>("ready", 1, given);
    assertKnownOptions(options, CALL_FIELDS, "ready({ deadlineMs: 30_000 })");
    if (options.deadlineMs === undefined && !this.#lifecycle.isOpen && this.#closing === undefined) {
      throwIfAborted(options.signal);
      const { promise, resolve, reject } = Promise.withResolvers<void>();
      const stopWaiting = this.#lifecycle.wait((failure) => (failure === undefined ? resolve() : reject(failure)));
      await unlessAborted(promise, options.signal).finally(stopWaiting);
    }
    const { driver } = this.#parts;
    await driver.run({ ...options, repeatability: "repeatable" }, (call) =>
      driver.request(call, "get", () => positionRequest(this.#access)),
    );
  }

  async #start(signal: AbortSignal): Promise<Connection> {
    const onWaiting = (reason: string): void => {
      this.#progress = new AspenError("unavailable", `the client has not started yet: ${reason}`);
    };
    try {
      signal.throwIfAborted();
      const started = await this.#options.start({
        signal,
        clock: this.#host.backgroundClock,
        onWaiting,
        onKeptAlive: () => this.#lifecycle.noteKeptAlive(),
        connect: (route, connecting) => this.#connect(route, connecting),
      });
      const stop = async (reason: "idle" | "other"): Promise<void> => {
        this.#route = undefined;
        this.#parts.pipeline.cache = undefined;
        if (reason === "idle") await closeSession(this.#parts);
        this.#transport.detach();
        await started.stop();
      };
      return { ...started, stop };
    } finally {
      this.#progress = undefined;
    }
  }

  async #connect(route: Route, signal: AbortSignal): Promise<void> {
    const { driver, pipeline } = this.#parts;
    this.#transport.attach(route.transport);
    try {
      this.#access.use(route.ticket, route.nearest ?? this.#options.nearest);
      const { clusterId } = this.#access.ticket;
      // A restart must reach the same cluster, because in another cluster this client's session and lease ids would
      // belong to other clients. A client with a tracker is exempt, because the tracker has already dropped those ids.
      if (this.#options.tracker === undefined && clusterId !== (this.#clusterId ?? clusterId)) {
        throw new AspenError(
          "conflict",
          "the client has used another cluster before; restart the program, or make a new client",
        );
      }
      await driver.run({ repeatability: "repeatable", isInternal: true, isStart: true, signal }, (call) => {
        this.#progress = call.policy;
        return driver.connect(call);
      });
      this.#clusterId = clusterId;
      this.#route = route;
      pipeline.cache = route.cache;
    } catch (error) {
      this.#transport.detach();
      throw error;
    }
  }

  #failAll(error: AspenError): void {
    const { driver, watches, log, streams } = this.#parts;
    for (const part of [driver, watches, log, streams]) part.failAll(error);
  }
}
