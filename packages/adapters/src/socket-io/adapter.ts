import { bindToContext } from "@aspenjs/runtime/internal";
import {
  ClusterAdapter,
  MessageType,
  type Adapter,
  type BroadcastOptions,
  type ClusterMessage,
  type ClusterResponse,
} from "socket.io-adapter";
import { lazyNamespaceOf, warn, type AdapterOptions, type ClientSource } from "../client.ts";
import type { Message } from "./messages.ts";
import { ServerLink, type Receiver } from "./server-link.ts";

/** How long a request waits for the other servers. The other adapters of Socket.IO have the same default. */
const TIMEOUT_MS_DEFAULT = 5_000;

/** The options of the adapter. The default namespace is `socket.io`. */
export interface SocketAdapterOptions extends AdapterOptions {
  /**
   * Is called when messages were not sent or were missed, which Socket.IO does not report. Default: prints a warning.
   */
  readonly onError?: (error: unknown) => void;
}

/**
 * Passes broadcasts and the other calls between servers, through one topic for each namespace of Socket.IO.
 * @example
 * const io = new Server(server, { adapter: createAdapter(aspen) });
 */
export function createAdapter(
  client: ClientSource,
  options: SocketAdapterOptions = {},
): (namespace: { readonly name: string }) => Adapter {
  const keys = lazyNamespaceOf(client, options, "socket.io", ["onError"]);
  // Each Socket.IO server gets its own link, because one result of `createAdapter` may be given to several servers.
  const links = new WeakMap<object, ServerLink>();
  // This cannot be an arrow function, because Socket.IO calls it with `new`.
  return function (namespace: { readonly name: string; readonly server?: object }) {
    const { server = namespace } = namespace;
    let link = links.get(server);
    if (link === undefined || link.isClosed) link = new ServerLink(keys, options.onError ?? warn);
    links.set(server, link);
    return new TopicAdapter(namespace, link);
  };
}

/**
 * The adapter of one Socket.IO namespace. Its base class would serve local sockets only after the message is published.
 * A later `socket.emit` would then overtake a broadcast, and an outage would hold up local sockets too. So each call
 * here tells the other servers itself, and leaves only the local part to the base class.
 */
class TopicAdapter extends ClusterAdapter implements Receiver {
  readonly #name: string;
  readonly #link: ServerLink;

  constructor(namespace: { readonly name: string }, link: ServerLink) {
    super(namespace);
    this.#name = namespace.name;
    this.#link = link;
    link.add(this.#name, this);
  }

  override init(): Promise<void> {
    return this.#link.started;
  }

  /**
   * Stops receiving. The adapter can still send afterwards, because Socket.IO closes an empty namespace before it calls
   * the last socket's `disconnect` listeners.
   */
  override close(): Promise<void> {
    return this.#link.remove(this.#name, this);
  }

  receive(message: Message): void {
    this.onMessage(message as ClusterMessage);
  }

  override async serverCount(): Promise<number> {
    return this.#link.serverCount();
  }

  override broadcast(packet: unknown, options: BroadcastOptions): Promise<void> {
    return super.broadcast(packet, this.#tellOthers(MessageType.BROADCAST, options, { packet }));
  }

  override addSockets(options: BroadcastOptions, rooms: string[]): Promise<void> {
    return super.addSockets(this.#tellOthers(MessageType.SOCKETS_JOIN, options, { rooms }), rooms);
  }

  override delSockets(options: BroadcastOptions, rooms: string[]): Promise<void> {
    return super.delSockets(this.#tellOthers(MessageType.SOCKETS_LEAVE, options, { rooms }), rooms);
  }

  override disconnectSockets(options: BroadcastOptions, close: boolean): Promise<void> {
    return super.disconnectSockets(this.#tellOthers(MessageType.DISCONNECT_SOCKETS, options, { close }), close);
  }

  /**
   * Socket.IO reads `serverCount` right after this call, and waits for that many counts of clients. Servers may come
   * and go meanwhile. So the counts are added up here, and Socket.IO gets the sum and a zero for each further server
   * that it expects.
   */
  override broadcastWithAck(
    packet: unknown,
    options: BroadcastOptions,
    onClientCount: (clientCount: number) => void,
    onAck: (response: unknown) => void,
  ): void {
    const serverCount = this.#link.serverCount();
    const counts = { local: 0, remote: 0, remoteAcks: 0 };
    const ack = bindToContext(onAck);
    const onResponse = ({ type, data }: Message): void => {
      if (type === MessageType.BROADCAST_CLIENT_COUNT) counts.remote += Number(data?.["clientCount"]);
      else {
        counts.remoteAcks += 1;
        ack(data?.["packet"]);
      }
    };
    const responded = Promise.withResolvers<void>();
    if (options.flags?.local === true) responded.resolve();
    else {
      const content = { type: MessageType.BROADCAST, data: { packet, opts: plainOptions(options) } };
      this.#link.ask(this.#name, content, {
        timeoutMs: options.flags?.timeout ?? TIMEOUT_MS_DEFAULT,
        onResponse,
        isComplete: () => counts.remoteAcks >= counts.remote,
        onAllResponded: responded.resolve,
        // Socket.IO has a timer of its own, which tells the caller.
        onFailed: () => {},
      });
    }
    super.broadcastWithAck(packet, localOptions(options), (count) => (counts.local = count), ack);
    void responded.promise.then(() => {
      onClientCount(counts.local + counts.remote);
      for (let server = 1; server < serverCount; server += 1) onClientCount(0);
    });
  }

  override async fetchSockets(options: BroadcastOptions): Promise<unknown[]> {
    const remote: unknown[][] = [];
    const responded = Promise.withResolvers<void>();
    if (options.flags?.local === true) responded.resolve();
    else {
      const request = {
        timeoutMs: options.flags?.timeout || TIMEOUT_MS_DEFAULT,
        onResponse: ({ data }: Message) => void remote.push(data?.["sockets"] as unknown[]),
        onAllResponded: responded.resolve,
        onFailed: responded.reject,
      };
      const content = { type: MessageType.FETCH_SOCKETS, data: { opts: plainOptions(options) } };
      this.#link.askUnlessAlone(this.#name, content, request);
    }
    const [local] = await Promise.all([super.fetchSockets(localOptions(options)), responded.promise]);
    return [local as unknown[], ...remote].flat();
  }

  override async serverSideEmit(packet: unknown[]): Promise<void> {
    const type = MessageType.SERVER_SIDE_EMIT;
    const last = packet.at(-1);
    if (typeof last !== "function") return this.#link.send(this.#name, { type, data: { packet } });
    const responses: unknown[] = [];
    const responded = Promise.withResolvers<unknown>();
    const content = { type, data: { packet: packet.slice(0, -1) } };
    this.#link.ask(this.#name, content, {
      timeoutMs: TIMEOUT_MS_DEFAULT,
      onResponse: ({ data }) => void responses.push(data?.["packet"]),
      onAllResponded: () => responded.resolve(null),
      onFailed: responded.resolve,
    });
    Reflect.apply(last, undefined, [await responded.promise, responses]);
  }

  protected async doPublish(message: ClusterMessage | ClusterResponse): Promise<string> {
    this.#link.send(this.#name, message);
    // The result is the message's offset, which only connection state recovery needs. This adapter has none.
    return "";
  }

  protected async doPublishResponse(_requester: string, response: ClusterResponse): Promise<void> {
    await this.doPublish(response);
  }

  /**
   * Sends the call to the other servers, unless it is local.
   * @returns the options that restrict the call to this server
   */
  #tellOthers(type: MessageType, options: BroadcastOptions, data: object): BroadcastOptions {
    if (options.flags?.local === true) return options;
    this.#link.send(this.#name, { type, data: { ...data, opts: plainOptions(options) } });
    return localOptions(options);
  }
}

function plainOptions({ rooms, except = new Set(), flags }: BroadcastOptions): object {
  return { rooms: [...rooms], except: [...except], flags };
}

function localOptions(options: BroadcastOptions): BroadcastOptions {
  return { ...options, flags: { ...options.flags, local: true } };
}
