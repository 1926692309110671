import { AspenError } from "@aspenjs/runtime";
import type { quic as createQuic, QuicComponents } from "@chainsafe/libp2p-quic";
import { stop, transportSymbol, type Startable, type Transport } from "@libp2p/interface";
import { transportKindOf } from "./addresses.ts";
import type { TransportLimits } from "@aspenjs/tls/internal";

/**
 * With QUIC, no socket breaks when the peer's process is killed. So a connection ends after a silence of three lost
 * keep-alives.
 */
const KEEP_ALIVE_MS = 750;
const SILENCE_MS_MAX = 3_000;
/** One stream for the session, and a few that libp2p may open at the start of a connection. */
const STREAMS_MAX = 4;
/** The QUIC window. It limits how many bytes can be queued ahead of a small frame, as Yamux's window does over TCP. */
const WINDOW_BYTES = 512 * 1_024;

/**
 * Loads QUIC only when it is called, because it is native code.
 * @throws AspenError `unavailable` where QUIC cannot be loaded
 */
export async function quicTransport({
  handshakeTimeoutMs,
}: TransportLimits): Promise<(components: QuicComponents) => Transport> {
  const { quic } = await loadQuic();
  return quic({
    handshakeTimeout: handshakeTimeoutMs,
    keepAliveInterval: KEEP_ALIVE_MS,
    maxIdleTimeout: SILENCE_MS_MAX,
    maxConcurrentStreamLimit: STREAMS_MAX,
    maxStreamData: WINDOW_BYTES,
    maxConnectionData: 2 * WINDOW_BYTES,
  });
}

/**
 * Returns a QUIC transport that only dials, for an endpoint that does not listen on QUIC. It loads the native library
 * at the first dial.
 */
export function quicDialer(limits: TransportLimits): (components: QuicComponents) => Transport & Startable {
  let loaded: Promise<Transport> | undefined;
  return (components) => ({
    [transportSymbol]: true,
    [Symbol.toStringTag]: "quic",
    dialFilter: (addresses) => addresses.filter((address) => transportKindOf(address) === "quic"),
    listenFilter: () => [],
    createListener() {
      throw new AspenError("internal", "libp2p listens only on addresses that pass listenFilter");
    },
    async dial(address, options) {
      loaded ??= quicTransport(limits).then((create) => create(components));
      return (await loaded).dial(address, options);
    },
    start() {},
    // An error from loading QUIC is ignored here, because the dial that caused the loading has reported it.
    stop: () => loaded?.then(stop, () => {}),
  });
}

/** Imports the QUIC library. This can fail, because the library lists the network interfaces while it loads. */
async function loadQuic() {
  try {
    // Bundlers must not follow this import, because those of web frameworks fail on the library's native code.
    return await import(/* webpackIgnore: true */ "@chainsafe/libp2p-quic").catch(importCopyInAspen);
  } catch (cause) {
    const advice =
      "QUIC cannot be loaded on this machine; leave out the addresses with /quic-v1, " +
      "or, in a systemd service, add AF_NETLINK to RestrictAddressFamilies";
    throw new AspenError("unavailable", advice, { cause });
  }
}

/**
 * The package `aspen` contains its own copy of the library, which a user's bundle can reach only through `aspen`.
 * @throws the error of the first import, if there is no such copy
 */
async function importCopyInAspen(failure: unknown): Promise<{ readonly quic: typeof createQuic }> {
  // The name is computed, so that bundlers do not follow it.
  const name = ["aspen", "internal", "quic"].join("/");
  try {
    return (await import(/* webpackIgnore: true */ /* @vite-ignore */ name)) as { quic: typeof createQuic };
  } catch {
    throw failure;
  }
}
