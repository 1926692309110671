/**
 * libp2p ends a connection to a peer that has its own key, and does not say whether that peer was this process or a
 * clone of it. So the listening side of such a connection first sends random bytes that identify its endpoint (the
 * mark). The dialling side compares them with its own mark.
 */
import { Buffer } from "node:buffer";
import type { Random } from "@aspenjs/runtime";
import type { ConnectionEncrypter, MessageStream, PeerId } from "@libp2p/interface";

const MARK_BYTES = 16;

export class SelfDials {
  readonly #mark: Uint8Array;
  /**
   * For each dial that met this endpoint's key, whether it reached this very endpoint. The result is keyed by the
   * dial's signal and not put into an error, because libp2p keeps only the message of an encrypter's error.
   */
  readonly #isOwn = new WeakMap<AbortSignal, boolean>();

  constructor(random: Random) {
    this.#mark = random.bytes(MARK_BYTES);
  }

  /**
   * Returns `true` if the dial with this signal reached this endpoint, and `false` if it reached a clone with the same
   * key. Returns `undefined` if the peer had another key, or sent no mark.
   */
  isOwn(signal: AbortSignal): boolean | undefined {
    return this.#isOwn.get(signal);
  }

  observe<Components extends { readonly peerId: PeerId }>(
    create: (components: Components) => ConnectionEncrypter,
  ): (components: Components) => ConnectionEncrypter {
    return (components) => {
      const encrypter = create(components);
      const secureInbound = encrypter.secureInbound.bind(encrypter);
      const secureOutbound = encrypter.secureOutbound.bind(encrypter);
      encrypter.secureInbound = async (connection, options) => {
        const secured = await secureInbound(connection, options);
        if (!secured.remotePeer.equals(components.peerId)) return secured;
        secured.connection.send(this.#mark);
        // Wait until the dialler closes the connection. Otherwise libp2p would reset it before the mark has arrived.
        await nextMessage(secured.connection, options?.signal);
        return secured;
      };
      encrypter.secureOutbound = async (connection, options) => {
        const secured = await secureOutbound(connection, options);
        if (!secured.remotePeer.equals(components.peerId) || options?.signal === undefined) return secured;
        const mark = await nextMessage(secured.connection, options.signal);
        if (mark !== undefined) this.#isOwn.set(options.signal, Buffer.compare(mark, this.#mark) === 0);
        return secured;
      };
      return encrypter;
    };
  }
}

/** Waits for the next message. Resolves with `undefined` if the connection ends or the signal aborts first. */
function nextMessage(connection: MessageStream, signal: AbortSignal | undefined): Promise<Uint8Array | undefined> {
  if (signal?.aborted === true || connection.status !== "open") return Promise.resolve(undefined);
  return new Promise((resolve) => {
    signal?.addEventListener("abort", () => resolve(undefined), { once: true });
    connection.addEventListener("close", () => resolve(undefined), { once: true });
    connection.addEventListener("message", ({ data }) => resolve(data.subarray()), { once: true });
  });
}
