/**
 * TLS 1.3 on plain TCP sockets. Both sides show a certificate, and the key in it is their peer id. A connection becomes
 * a link only after that, so nothing is read from a peer that has not proved who it is (TI1 of SPEC.md).
 */
import { constants, X509Certificate } from "node:crypto";
import { once } from "node:events";
import type { Socket } from "node:net";
import { connect, createSecureContext, createServer, type Server, type TLSSocket } from "node:tls";
import type { PeerId } from "@aspenjs/ports";
import { AspenError } from "@aspenjs/runtime";
import { dialError } from "../links/dial-error.ts";
import type { LinkParts } from "../links/link-parts.ts";
import type { TcpAddress } from "../links/tcp-address.ts";
import type { SessionLink } from "../session-backend.ts";
import { forbidden, sameIdentityError } from "../transport-error.ts";
import { createTlsIdentity, decodeCertificate } from "./certificate.ts";
import { TlsLink } from "./tls-link.ts";

/**
 * Negotiated in the handshake (ALPN), so that a later way to set up links can have another name. It is sent in the
 * clear, so it does not reveal that this is Aspen.
 */
const TLS_SESSION_PROTOCOL = "session/1";
/** Type of the first TLS record. The first byte of libp2p is 19, the length of a protocol name (TI2 of transport/SPEC.md). */
const TLS_HANDSHAKE = 0x16;

type TlsConnectionsOptions = Pick<
  LinkParts,
  "identity" | "isRefused" | "clock" | "limits" | "incomingHandshakes" | "strandedSockets" | "background"
>;

export class TlsConnections {
  readonly #options: TlsConnectionsOptions;
  readonly #settings;
  readonly #dialSettings;
  /**
   * The TLS server for incoming handshakes, created on first use. It never listens itself: `accept` gives it its
   * sockets.
   */
  #server: Server | undefined;
  /** For each incoming socket, keyed by `nameOf(socket)`, the function to call when its TLS handshake is complete. */
  readonly #onSecured = new Map<string, () => void>();
  /** The sockets that are not a link yet, which `stop` must destroy. A socket with a link is closed by its session. */
  readonly #handshaking = new Set<Socket>();
  readonly #linked = new Set<Socket>();
  #onLink: ((link: SessionLink) => void) | undefined;

  constructor(options: TlsConnectionsOptions) {
    this.#options = options;
    const identity = createTlsIdentity(options.identity);
    this.#settings = {
      ...identity,
      // Without an empty list here, Node.js would load the certificates of all public authorities.
      ca: [],
      minVersion: "TLSv1.3" as const,
      // No authority issues the certificates of peers. `#peerOf` checks them.
      rejectUnauthorized: false,
      ALPNProtocols: [TLS_SESSION_PROTOCOL],
      // Session tickets are off, because no endpoint resumes a TLS session, and for each ticket OpenSSL would encode
      // and parse the peer's certificate again.
      secureOptions: constants.SSL_OP_NO_TICKET,
    };
    const secureContext = createSecureContext(this.#settings);
    this.#dialSettings = { ...this.#settings, secureContext };
  }

  start(onLink: (link: SessionLink) => void): void {
    this.#onLink = onLink;
  }

  /** Resolves when all sockets are closed. The sessions have closed their links before. */
  async stop(): Promise<void> {
    this.#onLink = undefined;
    const closed = [...this.#handshaking, ...this.#linked].map(
      (socket) => new Promise<void>((resolve) => void socket.once("close", () => resolve())),
    );
    for (const socket of this.#handshaking) socket.destroy();
    await Promise.all(closed);
  }

  /** Dials a peer over TLS. @throws AspenError */
  async dial(target: TcpAddress, expected: PeerId | undefined, signal: AbortSignal): Promise<SessionLink> {
    const peerId = target.peerId ?? expected;
    if (expected !== undefined && peerId !== expected) {
      throw new AspenError("invalid_request", "the address names another peer");
    }
    try {
      return await this.#connect(target, peerId, signal);
    } catch (error) {
      throw dialError(error, signal);
    }
  }

  async #connect({ host, port }: TcpAddress, expected: PeerId | undefined, signal: AbortSignal): Promise<SessionLink> {
    signal.throwIfAborted();
    const socket = connect({ ...this.#dialSettings, host, port });
    if (this.#options.background !== undefined) socket.unref();
    this.#track(socket, this.#handshaking);
    try {
      await once(socket, "connect", { signal });
      // Nagle's algorithm is turned off, because it would delay a request by 40 ms while an earlier one is unanswered.
      socket.setNoDelay(true).setKeepAlive(true);
      const isSecure = await once(socket, "secureConnect", { signal }).then(
        () => socket.alpnProtocol === TLS_SESSION_PROTOCOL,
        () => false,
      );
      signal.throwIfAborted();
      if (!isSecure) {
        // The error is retryable, because a node that is stopping or overloaded also fails the handshake.
        const advice = "the peer may be overloaded, no node of Aspen, or a node that is too old and must be upgraded";
        throw new AspenError("unavailable", `the TLS handshake failed: ${advice}`);
      }
      // On the side that dials, Node.js returns the certificate only once.
      const certificate = socket.getPeerX509Certificate();
      const peerId = this.#peerOf(certificate);
      if (peerId === this.#options.identity.peerId) {
        throw sameIdentityError(certificate?.serialNumber === new X509Certificate(this.#settings.cert).serialNumber);
      }
      if (peerId === undefined || (expected !== undefined && peerId !== expected)) {
        throw new AspenError("unavailable", "another peer has answered", {
          details: peerId === undefined ? {} : { answeredBy: peerId },
        });
      }
      if (this.#options.isRefused(peerId)) throw forbidden();
      return this.#linkOver(socket, peerId, true);
    } catch (error) {
      socket.destroy();
      throw error;
    }
  }

  /**
   * Takes a new socket of a listening port, and calls `onOtherProtocol` if the peer does not begin a TLS handshake. Silent and
   * slow peers are closed (TL5).
   */
  async accept(socket: Socket, onOtherProtocol: () => void): Promise<void> {
    this.#track(socket, this.#handshaking);
    const { clock, limits, incomingHandshakes } = this.#options;
    const { remoteAddress } = socket;
    if (this.#onLink === undefined || remoteAddress === undefined) {
      socket.destroy();
      return;
    }
    const cancelTimer = clock.setTimer(limits.handshakeTimeoutMs, () => socket.destroy());
    let isTls = false;
    await incomingHandshakes.limit(remoteAddress, { abort: () => void socket.destroy() }, async () => {
      isTls = (await firstByteOf(socket)) === TLS_HANDSHAKE;
      if (isTls) await this.#secure(socket);
    });
    cancelTimer();
    this.#handshaking.delete(socket);
    if (!isTls && !socket.destroyed) onOtherProtocol();
  }

  /**
   * Runs the server's side of the TLS handshake on a socket. Resolves when it has succeeded or the socket has closed.
   */
  async #secure(socket: Socket): Promise<void> {
    const name = nameOf(socket);
    const ended = Promise.withResolvers<void>();
    this.#onSecured.set(name, ended.resolve);
    socket.once("close", ended.resolve);
    this.#server ??= createServer({ ...this.#settings, requestCert: true }, (secured) => this.#onIncoming(secured));
    this.#server.emit("connection", socket);
    await ended.promise;
    this.#onSecured.delete(name);
  }

  #onIncoming(socket: TLSSocket): void {
    this.#onSecured.get(nameOf(socket))?.();
    const peerId =
      socket.alpnProtocol === TLS_SESSION_PROTOCOL ? this.#peerOf(socket.getPeerX509Certificate()) : undefined;
    const isOther = peerId !== undefined && peerId !== this.#options.identity.peerId;
    if (this.#onLink === undefined || !isOther || this.#options.isRefused(peerId)) {
      socket.destroy();
      return;
    }
    this.#onLink(this.#linkOver(socket, peerId, false));
  }

  /** Returns the peer id that the certificate's key proves, or `undefined` for a missing or invalid certificate. */
  #peerOf(certificate: X509Certificate | undefined): PeerId | undefined {
    if (certificate === undefined) return undefined;
    return decodeCertificate(certificate, this.#options.clock.wallMs());
  }

  #linkOver(socket: TLSSocket, peerId: PeerId, isDialer: boolean): SessionLink {
    this.#handshaking.delete(socket);
    this.#track(socket, this.#linked);
    this.#options.strandedSockets.watch(socket);
    return new TlsLink(socket, peerId, isDialer);
  }

  #track(socket: Socket, sockets: Set<Socket>): void {
    sockets.add(socket);
    socket.once("close", () => sockets.delete(socket));
    // Errors are ignored, because a `close` event follows each of them.
    socket.on("error", () => {});
  }
}

/** Returns a key for a connection that is the same for the TCP socket and for the TLS socket over it. */
function nameOf({ localAddress, localPort, remoteAddress, remotePort }: Socket): string {
  return `${localAddress} ${localPort} ${remoteAddress} ${remotePort}`;
}

/** Peeks at the first byte without consuming it. Returns `undefined` if the socket ends before a byte arrives. */
async function firstByteOf(socket: Socket): Promise<number | undefined> {
  const readable = Promise.withResolvers<void>();
  socket.once("readable", readable.resolve).once("close", readable.resolve);
  await readable.promise;
  const bytes: unknown = socket.read();
  if (!Buffer.isBuffer(bytes)) return undefined;
  socket.unshift(bytes);
  return bytes[0];
}
