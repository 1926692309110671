import { text } from "@aspenjs/api/views";
import type { Topic } from "@aspenjs/coordination";
import { AspenError } from "@aspenjs/runtime";
import {
  ClusterAdapterWithHeartbeat,
  MessageType,
  type Adapter,
  type BroadcastOptions,
  type ClusterMessage,
  type ClusterResponse,
} from "socket.io-adapter";
import { namespaceOf, warn, type AdapterClient, type AdapterOptions } from "../client.ts";
import { follow } from "../follow.ts";
import { keyOf } from "../items.ts";
import { messageOf, textOf } from "./message-text.ts";

/** The options of the adapter. The default namespace is `socket.io`. */
export interface SocketAdapterOptions extends AdapterOptions {
  /** Is told when messages were not sent or were missed, which Socket.IO does not report. Default: prints a warning. */
  readonly onError?: (error: unknown) => void;
}

/**
 * Passes broadcasts and the other calls between servers, through one topic for each namespace of Socket.IO.
 * @example
 * const io = new Server(server, { adapter: createAdapter(aspen) });
 */
export function createAdapter(
  client: AdapterClient,
  options: SocketAdapterOptions = {},
): (namespace: { readonly name: string }) => Adapter {
  const keys = namespaceOf(client, options, "socket.io", ["onError"]);
  // Socket.IO calls it with `new`.
  return function (namespace) {
    return new TopicAdapter(namespace, keys.topic(keyOf(namespace.name), { codec: text() }), options.onError ?? warn);
  };
}

class TopicAdapter extends ClusterAdapterWithHeartbeat {
  readonly #topic: Topic<string>;
  readonly #onError: (error: unknown) => void;
  readonly #stop = new AbortController();
  readonly #subscribed = Promise.withResolvers<void>();
  /** An outage fails thousands of messages at once, and is reported once. */
  #failingWith: string | undefined;

  constructor(namespace: object, topic: Topic<string>, onError: (error: unknown) => void) {
    super(namespace, {});
    this.#topic = topic;
    this.#onError = onError;
    const { signal } = this.#stop;
    const subscribe = async (): Promise<AsyncIterable<string>> => {
      const subscription = await topic.subscribe({ signal });
      // The other servers answer this greeting, so it must follow the subscription.
      super.init();
      this.#subscribed.resolve();
      return subscription;
    };
    const receive = (message: string): void => this.onMessage(messageOf(message) as ClusterMessage);
    void follow(subscribe, receive, onError, signal).finally(() => this.close());
  }

  override init(): Promise<void> {
    return this.#subscribed.promise;
  }

  override close(): void {
    super.close();
    this.#stop.abort();
    this.#subscribed.resolve();
  }

  override publish(message: Parameters<ClusterAdapterWithHeartbeat["publish"]>[0]): void {
    if (!this.#stop.signal.aborted) super.publish(message);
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

  protected async doPublish(message: ClusterMessage | ClusterResponse): Promise<string> {
    try {
      await this.#topic.publish(textOf(message));
      this.#failingWith = undefined;
    } catch (error) {
      const code = error instanceof AspenError ? error.code : String(error);
      const isLateGoodbye = code === "shutting_down" && message.type === MessageType.ADAPTER_CLOSE;
      if (code !== this.#failingWith && !isLateGoodbye) this.#onError(error);
      this.#failingWith = code;
    }
    // Offsets are for connection state recovery.
    return "";
  }

  protected async doPublishResponse(_requester: string, response: ClusterResponse): Promise<void> {
    await this.doPublish(response);
  }

  /**
   * The base class serves local sockets only after the write. Then `socket.emit` would overtake a broadcast, and an outage would
   * hold up both. @returns the options for the local part
   */
  #tellOthers(type: MessageType, options: BroadcastOptions, data: object): BroadcastOptions {
    const { rooms, except = [], flags } = options;
    if (flags?.local === true) return options;
    this.publish({
      type,
      data: { ...data, opts: { rooms: [...rooms], except: [...except], flags } },
    } as ClusterMessage);
    return { ...options, flags: { ...flags, local: true } };
  }
}
