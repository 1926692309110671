import type { ClientNamespace } from "@aspenjs/coordination";
import { AspenError } from "@aspenjs/runtime";
import { MessageType } from "socket.io-adapter";
import { lazyNamespaceOf, type AdapterOptions, type ClientSource } from "../client.ts";
import type { Lazy } from "../lazy.ts";
import { textOf } from "./message-text.ts";
import { publishText } from "./messages.ts";

/** `PacketType.EVENT` of socket.io-parser. */
const EVENT_PACKET = 2;
const RESERVED_EVENTS: ReadonlySet<unknown> = new Set([
  "connect",
  "connect_error",
  "disconnect",
  "disconnecting",
  "newListener",
  "removeListener",
]);

/**
 * Reaches the sockets of all servers from a process that is not a server. Its calls keep their order. Each resolves
 * when the cluster has the message, and rejects as `publish` of a topic does. `Events` is the map of events from server
 * to client, as in Socket.IO.
 */
export interface Emitter<Events = Record<string, (...values: unknown[]) => void>> {
  /** Returns an emitter for all sockets of another namespace of Socket.IO. */
  of(namespace: string): Emitter<Events>;
  /**
   * Returns an emitter that reaches only the sockets in one of these rooms. Each socket is in a room named after its
   * id.
   */
  to(rooms: string | readonly string[]): Emitter<Events>;
  /** The same as `to`. */
  in(rooms: string | readonly string[]): Emitter<Events>;
  /** Returns an emitter that leaves out the sockets in any of these rooms. */
  except(rooms: string | readonly string[]): Emitter<Events>;
  /** An emitter that skips sockets that are not ready to receive. */
  readonly volatile: Emitter<Events>;
  compress(compress: boolean): Emitter<Events>;
  /**
   * Sends an event to the selected sockets.
   * @throws AspenError `invalid_request` for a reserved event or an acknowledgement
   */
  emit<Event extends keyof Events>(
    event: Event,
    ...values: Events[Event] extends (...values: infer Values) => unknown ? Values : never
  ): Promise<void>;
  socketsJoin(rooms: string | readonly string[]): Promise<void>;
  socketsLeave(rooms: string | readonly string[]): Promise<void>;
  /** Disconnects the selected sockets. With `true`, it also closes their underlying connections. */
  disconnectSockets(close?: boolean): Promise<void>;
  /** Calls the listeners of the namespace on every server. @throws AspenError as `emit` does */
  serverSideEmit(event: string, ...values: unknown[]): Promise<void>;
}

interface Selection {
  readonly rooms: readonly string[];
  readonly except: readonly string[];
  readonly flags: { readonly volatile?: boolean; readonly compress?: boolean };
}

const ALL_SOCKETS: Selection = { rooms: [], except: [], flags: {} };

/**
 * An emitter for scripts and jobs. It needs the same `namespace` as the adapter of the servers.
 * @example
 * await createEmitter(aspen).to("room").emit("news", "hello");
 */
export function createEmitter<Events = Record<string, (...values: unknown[]) => void>>(
  client: ClientSource,
  options: AdapterOptions = {},
): Emitter<Events> {
  return emitterOf(lazyNamespaceOf(client, options, "socket.io"), "/", ALL_SOCKETS);
}

function emitterOf<Events>(keys: Lazy<ClientNamespace>, nsp: string, opts: Selection): Emitter<Events> {
  const narrowed = (change: Partial<Selection>): Emitter<Events> => emitterOf(keys, nsp, { ...opts, ...change });
  const to: Emitter<Events>["to"] = (rooms) => narrowed({ rooms: opts.rooms.concat(rooms) });
  const send = async (type: MessageType, data: object): Promise<void> => {
    const text = textOf({ type, data, nsp });
    await keys.use((opened) => publishText(opened, nsp, text));
  };
  return {
    of: (name) => emitterOf(keys, name.startsWith("/") ? name : `/${name}`, ALL_SOCKETS),
    to,
    in: to,
    except: (rooms) => narrowed({ except: opts.except.concat(rooms) }),
    get volatile() {
      return narrowed({ flags: { ...opts.flags, volatile: true } });
    },
    compress: (compress) => narrowed({ flags: { ...opts.flags, compress } }),
    emit: async (...event) =>
      send(MessageType.BROADCAST, { packet: { type: EVENT_PACKET, data: checked(event) }, opts }),
    socketsJoin: (rooms) => send(MessageType.SOCKETS_JOIN, { rooms: [rooms].flat(), opts }),
    socketsLeave: (rooms) => send(MessageType.SOCKETS_LEAVE, { rooms: [rooms].flat(), opts }),
    disconnectSockets: (close = false) => send(MessageType.DISCONNECT_SOCKETS, { close, opts }),
    serverSideEmit: async (...event) => send(MessageType.SERVER_SIDE_EMIT, { packet: checked(event) }),
  };
}

/**
 * Rejects an event with a callback, and one whose name is reserved or is neither text nor a number. A Socket.IO client
 * would close its connection on receiving such a name.
 */
function checked(event: readonly unknown[]): readonly unknown[] {
  const [name] = event;
  if (RESERVED_EVENTS.has(name) || (typeof name !== "string" && typeof name !== "number")) {
    throw new AspenError(
      "invalid_request",
      `Socket.IO does not allow an event named "${String(name)}"; choose another name`,
    );
  }
  if (typeof event.at(-1) === "function") {
    throw new AspenError(
      "invalid_request",
      "an emitter gets no acknowledgements; leave out the callback, or emit from a server",
    );
  }
  return event;
}
