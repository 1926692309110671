import { once } from "node:events";
import { mkdir, rm } from "node:fs/promises";
import { createConnection, createServer, type Socket } from "node:net";
import { AspenError } from "aspen/api";
import { Endpoint, type EndpointOptions, type SessionBackend, type SessionLink } from "aspen/transport";
import { generateIdentity, readIdentity } from "aspen/transport/libp2p";

const FOLDER = "sockets";
const PEER_ID_BYTES = 52;
const PATIENCE_MS = 5_000;

/** Creates a transport that listens at the socket `name`. A client has no name, and gets a new key. */
export async function unixTransport(context: EndpointOptions & { privateKey?: Uint8Array }, name?: string) {
  const { peerId } = context.privateKey ? readIdentity(context.privateKey) : await generateIdentity();
  return new Endpoint(unixBackend(peerId, name), context);
}

function unixBackend(localPeerId: string, name: string | undefined): SessionBackend {
  const server = createServer();
  const sockets = new Set<Socket>();

  // Each side sends its peer id first. The other side believes it, because only this user can enter the folder.
  async function greet(socket: Socket, isDialer: boolean): Promise<SessionLink> {
    sockets.add(socket.on("close", () => sockets.delete(socket)));
    socket.setTimeout(PATIENCE_MS).on("timeout", () => socket.destroy());
    socket.write(localPeerId);
    const peerId = await readPeerId(socket);
    return linkOf(socket.setTimeout(0), peerId, isDialer);
  }

  return {
    localPeerId,
    addresses: name === undefined ? [] : [`/unix/${name}/p2p/${localPeerId}`],
    peerIdOf: (address) => parseAddress(address).peerId,
    async start(onLink) {
      if (name === undefined) return;
      await mkdir(FOLDER, { recursive: true, mode: 0o700 });
      await rm(`${FOLDER}/${name}`, { force: true }); // a killed process leaves its socket behind
      server.on("connection", (socket) => void greet(socket, false).then(onLink, () => socket.destroy()));
      await once(server.listen(`${FOLDER}/${name}`), "listening");
    },
    async dial(address, expected, signal) {
      signal.throwIfAborted();
      const socket = createConnection(parseAddress(address).path);
      const abort = () => socket.destroy();
      signal.addEventListener("abort", abort);
      try {
        const link = await greet(socket, true);
        if (expected !== undefined && link.peerId !== expected) throw new Error("another peer has answered");
        return link;
      } catch (cause) {
        socket.destroy();
        signal.throwIfAborted();
        throw new AspenError("unavailable", `cannot reach ${address}`, { cause });
      } finally {
        signal.removeEventListener("abort", abort);
      }
    },
    async stop() {
      for (const socket of sockets) socket.destroy();
      if (server.listening) await once(server.close(), "close");
    },
  };
}

function parseAddress(address: string) {
  const [, name, peerId] = /^\/unix\/([\w-]+)(?:\/p2p\/(\w+))?$/.exec(address) ?? [];
  if (name === undefined) throw new AspenError("invalid_request", `${address} is not of the form /unix/NAME`);
  return { path: `${FOLDER}/${name}`, peerId };
}

function readPeerId(socket: Socket): Promise<string> {
  return new Promise((resolve, reject) => {
    socket.on("error", reject).on("close", () => reject(new Error("the socket has closed")));
    socket.on("readable", function read() {
      const bytes = socket.read(PEER_ID_BYTES) as Buffer | null;
      if (bytes?.length !== PEER_ID_BYTES) return;
      socket.off("readable", read);
      resolve(bytes.toString());
    });
  });
}

function linkOf(socket: Socket, peerId: string, isDialer: boolean): SessionLink {
  return {
    peerId,
    isDialer,
    attach(receiver) {
      socket.on("data", (bytes: Buffer) => receiver.onData(bytes));
      socket.on("drain", () => receiver.onWritable());
      if (socket.closed) queueMicrotask(() => receiver.onClosed());
      else socket.on("close", () => receiver.onClosed());
    },
    write: (bytes) => socket.writable && socket.write(bytes),
    close: () => void socket.setTimeout(PATIENCE_MS).end().resume(),
  };
}
