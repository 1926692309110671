/**
 * libp2p ends a connection to a peer with its own key, and does not say whether that was this process or a clone of it. Here the
 * listening side of such a connection first sends a random mark of its endpoint, by which the dialling side tells them apart.
 */
import { Buffer } from "node:buffer";
import type { ConnectionEncrypter, MessageStream, PeerId } from "@libp2p/interface";
import type { Random } from "@aspenjs/api";

const MARK_BYTES = 16;

export class SelfDials {
  readonly #mark: Uint8Array;
  /** By the signal of the dial, because libp2p keeps only the message of an encrypter's error. */
  readonly #isOwn = new WeakMap<AbortSignal, boolean>();

  constructor(random: Random) {
    this.#mark = random.bytes(MARK_BYTES);
  }

  /** Whether a dial has reached this endpoint or a clone. `undefined` if Noise has not shown the key of this endpoint. */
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
        // libp2p would reset the connection before the mark has arrived.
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

/** `undefined` if the connection ends or the signal aborts first. */
function nextMessage(connection: MessageStream, signal: AbortSignal | undefined): Promise<Uint8Array | undefined> {
  if (signal?.aborted === true || connection.status !== "open") return Promise.resolve(undefined);
  return new Promise((resolve) => {
    signal?.addEventListener("abort", () => resolve(undefined), { once: true });
    connection.addEventListener("close", () => resolve(undefined), { once: true });
    connection.addEventListener("message", ({ data }) => resolve(data.subarray()), { once: true });
  });
}
