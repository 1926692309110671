import { setMaxListeners } from "node:events";
import type { Connection, Endpoint } from "@number0/iroh";
import { AspenError, type Clock, type Logger, type PeerId } from "@aspenjs/api";
import { peerIdOfPublicKey, publicKeyOfPeerId } from "@aspenjs/codec/internal";
import { sleep } from "@aspenjs/runtime/internal";
import type { SessionBackend, SessionLink } from "@aspenjs/transport";
import { endpointBuilder, loadBinding, type Binding } from "./binding.ts";
import { acceptAll, narrowed } from "./incoming.ts";
import { IrohLink } from "./iroh-link.ts";
import { limits } from "../limits.ts";
import { OutsideAddress } from "./mirror.ts";
import { checkRelay, type CheckedRelay } from "./relay-check.ts";

/** The identity of an endpoint, and the relays at which others reach it. */
export interface IrohBackendOptions {
  /** An Ed25519 key in libp2p's form. */
  readonly privateKey: Uint8Array;
  /** Addresses such as `/dns/relay.example.org/tcp/7700/iroh/token/TOKEN`. Empty for a client. */
  readonly listen: readonly string[];
  /** Whether the gate refuses the peer. */
  readonly isRefused: (peerId: PeerId) => boolean;
  readonly clock: Clock;
  readonly logger: Logger;
}

/**
 * A backend for `Endpoint` of the transport.
 * @throws AspenError `unsupported` without `@number0/iroh`
 */
export async function createIrohBackend(options: IrohBackendOptions): Promise<SessionBackend> {
  return new IrohBackend(await loadBinding(), options);
}

const SESSION_PROTOCOL = [...Buffer.from("aspen/session/1")];
const PEER = /\/p2p\/([^/]+)$/;

/** An endpoint of iroh listens at one relay only, so each relay gets its own. */
class IrohBackend implements SessionBackend {
  readonly localPeerId: PeerId;
  readonly addresses: readonly string[];
  readonly #iroh: Binding;
  readonly #options: IrohBackendOptions;
  /** By the URL that iroh has got. Two endpoints with one key would push each other out of a relay. */
  readonly #endpoints = new Map<string, { readonly bound: Promise<Endpoint>; readonly outside: OutsideAddress }>();
  /** By address, as of the last check that succeeded. */
  readonly #relays = new Map<string, { readonly endpoint: Endpoint; readonly url: string; checkedMs: number }>();
  readonly #links = new Map<IrohLink, Promise<unknown>>();
  /** The binding aborts the process if a thread ends before its calls have. */
  readonly #pending = new Set<Promise<unknown>>();
  readonly #stopping = new AbortController();
  #onLink: (link: SessionLink) => void = (link) => link.close();

  constructor(iroh: Binding, options: IrohBackendOptions) {
    this.#iroh = iroh;
    this.#options = options;
    this.localPeerId = peerIdOfPublicKey(options.privateKey.subarray(-32));
    this.addresses = options.listen.map((relay) => `${relay}/p2p/${this.localPeerId}`);
    setMaxListeners(0, this.#stopping.signal);
  }

  async start(onLink: (link: SessionLink) => void): Promise<void> {
    this.#onLink = onLink;
    await Promise.all(this.#options.listen.map((relay) => this.#listen(relay)));
  }

  async stop(): Promise<void> {
    this.#stopping.abort(new AspenError("shutting_down", "shutting down"));
    for (const link of this.#links.keys()) link.close();
    await Promise.all(this.#links.values());
    // One that could not be bound has failed its caller.
    await Promise.allSettled([...this.#endpoints.values()].map(async ({ bound }) => (await bound).close()));
    await Promise.allSettled(this.#pending);
  }

  peerIdOf(address: string): PeerId | undefined {
    if (!address.includes("/iroh")) throw new AspenError("invalid_request", `"${address}" is not an address of iroh`);
    return PEER.exec(address)?.[1];
  }

  async dial(address: string, expected: PeerId | undefined, signal: AbortSignal): Promise<SessionLink> {
    signal.throwIfAborted();
    this.#stopping.signal.throwIfAborted();
    const peerId = this.peerIdOf(address) ?? expected ?? "";
    const key = publicKeyOfPeerId(peerId);
    if (key === undefined || peerId !== (expected ?? peerId)) {
      throw new AspenError("invalid_request", "an address of iroh must end with /p2p/ and the id of the peer");
    }
    if (this.#options.isRefused(peerId)) throw new AspenError("forbidden", "this peer may not be connected");
    // The binding cannot cancel a dial.
    const { promise, reject } = Promise.withResolvers<never>();
    const onAbort = (): void => reject(signal.reason);
    signal.addEventListener("abort", onAbort);
    const cancelTimer = this.#options.clock.setTimer(limits.dialTimeoutMs, () =>
      reject(new AspenError("timeout", "the peer does not answer through its relay")),
    );
    const connecting = this.#track(this.#connect(address.replace(PEER, ""), key));
    try {
      return await this.#linkOver(await Promise.race([connecting, promise]), true);
    } catch (cause) {
      connecting.then(
        (late) => late.close(0n, []),
        () => {},
      );
      signal.throwIfAborted();
      // A refusal by the relay concerns this path, not the ticket.
      throw new AspenError("unavailable", "the dial over iroh failed", { cause });
    } finally {
      cancelTimer();
      signal.removeEventListener("abort", onAbort);
    }
  }

  async #connect(relay: string, key: Uint8Array): Promise<Connection> {
    const { clock, logger } = this.#options;
    const known = this.#relays.get(relay) ?? (await this.#check(relay));
    if (clock.nowMs() - known.checkedMs > limits.relayCheckMs) {
      known.checkedMs = clock.nowMs();
      // A direct path may work without the relay.
      this.#check(relay).catch((error: unknown) => logger.log("debug", "a relay does not answer", { error }));
    }
    const target = new this.#iroh.EndpointAddr(this.#iroh.EndpointId.fromBytes([...key]), known.url);
    return narrowed(await known.endpoint.connect(target, SESSION_PROTOCOL));
  }

  async #linkOver(connection: Connection, isDialer: boolean): Promise<SessionLink> {
    const stream = await (isDialer ? connection.openBi() : connection.acceptBi());
    const link = new IrohLink(connection, stream, isDialer, this.#options.logger);
    this.#links.set(
      link,
      connection.closed().then(() => this.#links.delete(link)),
    );
    return link;
  }

  /** A relay that is down does not prevent the start. One that refuses this endpoint does. */
  async #listen(relay: string): Promise<void> {
    const { clock, logger } = this.#options;
    const { signal } = this.#stopping;
    let problem: string | undefined;
    const note = (error?: Error): void => {
      if (signal.aborted || error?.message === problem) return;
      problem = error?.message;
      if (problem === undefined) logger.log("info", "the relay answers again");
      else logger.log("warn", "peers cannot connect over iroh", { reason: problem });
    };
    await this.#register(relay).catch((error: Error) => {
      if (!AspenError.isCode(error, "unavailable")) throw error;
      note(error);
    });
    void (async () => {
      while (!signal.aborted) {
        await sleep(clock, problem === undefined ? limits.relayCheckMs : limits.relayAnswerMs, signal);
        if (!signal.aborted) await this.#register(relay).then(() => note(), note);
      }
    })();
  }

  async #register(relay: string): Promise<void> {
    const { clock } = this.#options;
    const { endpoint, url, checkedMs } = await this.#check(relay);
    // `online` never settles if the endpoint closes first, and would keep the process alive.
    while (!this.#stopping.signal.aborted && endpoint.addr().relayUrl() === null) {
      if (clock.nowMs() - checkedMs > limits.relayAnswerMs) {
        throw new AspenError(
          "unavailable",
          `iroh cannot use the relay ${url}; a certificate must be from a public authority`,
        );
      }
      await sleep(clock, limits.pollMs);
    }
  }

  async #check(relay: string) {
    const { clock, logger, listen, privateKey } = this.#options;
    const { signal } = this.#stopping;
    const isFirst = listen.length > 0 && this.#endpoints.size === 0;
    const checked = await checkRelay(
      relay,
      signal,
      isFirst ? Buffer.from(privateKey.subarray(-32)).toString("hex") : "",
    );
    signal.throwIfAborted();
    const { url } = checked.config;
    const entry = this.#endpoints.get(url) ?? { bound: this.#bind(checked), outside: new OutsideAddress() };
    this.#endpoints.set(url, entry);
    const endpoint = await entry.bound.catch((error: unknown) => {
      this.#endpoints.delete(url);
      throw error;
    });
    this.#track(entry.outside.renew(this.#iroh, endpoint, checked)).catch((error: unknown) => {
      logger.log("debug", "the UDP port of the relay does not answer, so links may stay relayed", { url, error });
    });
    const known = { endpoint, url, checkedMs: clock.nowMs() };
    this.#relays.set(relay, known);
    return known;
  }

  async #bind({ config }: CheckedRelay): Promise<Endpoint> {
    const { privateKey, listen, logger } = this.#options;
    if (this.#endpoints.size >= limits.relaysMax) {
      throw new AspenError(
        "resource_exhausted",
        `${limits.relaysMax} addresses of relays have been used; restart to use more`,
      );
    }
    const builder = endpointBuilder(this.#iroh, config);
    builder.secretKey([...privateKey.subarray(-64, -32)]);
    builder.alpns(listen.length > 0 ? [SESSION_PROTOCOL] : []);
    const endpoint = await builder.bind();
    const accepting = acceptAll(endpoint, logger, async (connection) => {
      const link = await this.#linkOver(connection, false);
      if (this.#options.isRefused(link.peerId)) connection.close(0n, []);
      else this.#onLink(link);
    });
    void this.#track(accepting);
    return endpoint;
  }

  #track<Value>(call: Promise<Value>): Promise<Value> {
    this.#pending.add(call);
    return call.finally(() => this.#pending.delete(call));
  }
}
