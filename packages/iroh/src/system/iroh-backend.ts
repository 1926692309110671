import type { PeerId } from "@aspenjs/ports";
import { AspenError } from "@aspenjs/runtime";
import { sleep } from "@aspenjs/runtime/internal";
import type { SessionLink } from "@aspenjs/transport";
import type { Connection, Endpoint } from "@number0/iroh";
import { limits } from "../limits.ts";
import { BackendBase, type IrohBackendOptions } from "./backend-base.ts";
import { endpointBuilder, type Binding } from "./binding.ts";
import { acceptAll, narrowed } from "./incoming.ts";
import { IrohLink } from "./iroh-link.ts";
import { OutsideAddress } from "./address-reflector.ts";
import { checkRelay, type CheckedRelay } from "./relay-check.ts";

const SESSION_PROTOCOL = [...Buffer.from("aspen/session/1")];

interface Bound {
  readonly endpoint: Endpoint;
  readonly close: () => Promise<void>;
}

/**
 * The backend that runs iroh in this thread. It creates one iroh endpoint for each relay, because an endpoint can
 * listen at only one.
 */
export class IrohBackend extends BackendBase {
  readonly #iroh: Binding;
  /**
   * The iroh endpoints, keyed by the relay's URL as it was given to iroh. There must be only one per relay, because two
   * endpoints with the same key would push each other out of it.
   */
  readonly #endpoints = new Map<string, { readonly bound: Promise<Bound>; readonly outside: OutsideAddress }>();
  /** For each relay address, the result of its last successful check. */
  readonly #relays = new Map<string, { readonly endpoint: Endpoint; readonly url: string; checkedMs: number }>();
  readonly #links = new Map<IrohLink, Promise<unknown>>();
  #onLink: (link: SessionLink) => void = (link) => link.close();

  constructor(iroh: Binding, options: IrohBackendOptions) {
    super(options);
    this.#iroh = iroh;
  }

  async start(onLink: (link: SessionLink) => void): Promise<void> {
    this.#onLink = onLink;
    await Promise.all(this.options.listen.map((relay) => this.#listen(relay)));
  }

  async stop(): Promise<void> {
    this.stopping.abort(new AspenError("shutting_down", "shutting down"));
    for (const link of this.#links.keys()) link.close();
    await Promise.all(this.#links.values());
    // Failures are ignored here. If an endpoint could not be bound, the call that needed it has already got that error.
    await Promise.allSettled([...this.#endpoints.values()].map(async ({ bound }) => (await bound).close()));
  }

  async dial(address: string, expected: PeerId | undefined, signal: AbortSignal): Promise<SessionLink> {
    const { relay, key } = this.targetOf(address, expected, signal);
    // The binding cannot cancel a dial. So the dial races against the signal and a timeout, and a connection that opens
    // too late is closed.
    const { promise, reject } = Promise.withResolvers<never>();
    const onAbort = (): void => reject(signal.reason);
    signal.addEventListener("abort", onAbort);
    const cancelTimer = this.options.clock.setTimer(limits.dialTimeoutMs, () =>
      reject(new AspenError("timeout", "the peer does not answer through its relay")),
    );
    const connecting = this.#connect(relay, key);
    try {
      return await this.#linkOver(await Promise.race([connecting, promise]), true);
    } catch (cause) {
      connecting.then(
        (late) => late.close(0n, []),
        () => {},
      );
      signal.throwIfAborted();
      // Every failure becomes `unavailable`. If the relay's `unauthorized` were passed on, the client would blame its
      // ticket, although only this path has failed.
      throw new AspenError("unavailable", "the dial over iroh failed", { cause });
    } finally {
      cancelTimer();
      signal.removeEventListener("abort", onAbort);
    }
  }

  async #connect(relay: string, key: Uint8Array): Promise<Connection> {
    const { clock, logger } = this.options;
    const known = this.#relays.get(relay) ?? (await this.#check(relay));
    if (clock.nowMs() - known.checkedMs > limits.relayCheckMs) {
      known.checkedMs = clock.nowMs();
      // The dial does not wait for this check, because a direct path may work without the relay.
      this.#check(relay).catch((error: unknown) => logger.log("debug", "a relay does not answer", { error }));
    }
    const target = new this.#iroh.EndpointAddr(this.#iroh.EndpointId.fromBytes([...key]), known.url);
    return narrowed(await known.endpoint.connect(target, SESSION_PROTOCOL));
  }

  async #linkOver(connection: Connection, isDialer: boolean): Promise<SessionLink> {
    const stream = await (isDialer ? connection.openBi() : connection.acceptBi());
    const link = new IrohLink(connection, stream, isDialer, this.options.logger);
    this.#links.set(
      link,
      connection.closed().then(() => this.#links.delete(link)),
    );
    return link;
  }

  /**
   * Registers with a relay, and keeps checking it in the background. If the relay is down, the node still starts; if
   * the relay refuses this endpoint, the start fails.
   */
  async #listen(relay: string): Promise<void> {
    const { clock, logger } = this.options;
    const { signal } = this.stopping;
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
    const { clock } = this.options;
    const { endpoint, url, checkedMs } = await this.#check(relay);
    // This polls instead of awaiting `endpoint.online()`, which never settles if the endpoint closes first, and would
    // keep the process alive.
    while (!this.stopping.signal.aborted && endpoint.addr().relayUrl() === null) {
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
    const { clock, logger, listen, privateKey } = this.options;
    const { signal } = this.stopping;
    const isFirst = listen.length > 0 && this.#endpoints.size === 0;
    const checked = await checkRelay(
      relay,
      signal,
      isFirst ? Buffer.from(privateKey.subarray(-32)).toString("hex") : "",
    );
    signal.throwIfAborted();
    const { url } = checked.config;
    const entry = this.#endpoints.getOrInsertComputed(url, () => ({
      bound: this.#bind(checked),
      outside: new OutsideAddress(),
    }));
    const { endpoint } = await entry.bound.catch((error: unknown) => {
      this.#endpoints.delete(url);
      throw error;
    });
    entry.outside.renew(this.#iroh, endpoint, checked).catch((error: unknown) => {
      logger.log("debug", "the UDP port of the relay does not answer, so links may stay relayed", { url, error });
    });
    const known = { endpoint, url, checkedMs: clock.nowMs() };
    this.#relays.set(relay, known);
    return known;
  }

  async #bind({ config }: CheckedRelay): Promise<Bound> {
    const { privateKey, listen, logger } = this.options;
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
    const close = acceptAll(endpoint, logger, async (connection) => {
      const link = await this.#linkOver(connection, false);
      if (this.options.isRefused(link.peerId)) connection.close(0n, []);
      else this.#onLink(link);
    });
    return { endpoint, close };
  }
}
