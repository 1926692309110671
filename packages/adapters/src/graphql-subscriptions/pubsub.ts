/**
 * A pub/sub engine for graphql-subscriptions. All triggers (event names) share one Aspen topic, and each engine picks
 * out the messages for its own listeners. A topic per trigger would exceed a client's limit of watches, because
 * triggers often contain the id of a user. One topic also keeps the order across triggers, and allows patterns.
 */
import type { Topic } from "@aspenjs/coordination";
import { AspenError } from "@aspenjs/runtime";
import { bindToContext, outsideContext } from "@aspenjs/runtime/internal";
import { text } from "@aspenjs/store-kit";
import { LocalOrder } from "@aspenjs/store-kit/internal";
import type { PubSubAsyncIterableIterator } from "graphql-subscriptions/dist/pubsub-async-iterable-iterator.js";
import { lazyNamespaceOf, warn, type AdapterOptions, type ClientSource } from "../client.ts";
import { follow } from "../follow.ts";
import type { Lazy } from "../lazy.ts";
import { Listeners, type Listener } from "./listeners.ts";
import { PayloadIterator } from "./payload-iterator.ts";
import { messageOf, partsOf, triggerOf } from "./triggers.ts";

const TOPIC = "events";

/** The options of the engine. The default namespace is `graphql`. */
export interface PubSubOptions extends AdapterOptions {
  /** Turns a payload into text. Default: `JSON.stringify`. */
  serializer?(this: void, payload: unknown): string;
  /** Turns text back into a payload. Default: `JSON.parse`. */
  deserializer?(this: void, text: string): unknown;
  /** The second argument of `JSON.parse`, for example to restore dates. It excludes `deserializer`. */
  reviver?(this: void, key: string, value: unknown): unknown;
  /** Called when messages were missed or could not be read, and when a listener throws. Default: prints a warning. */
  readonly onError?: (error: unknown) => void;
}

/** The options of a subscription. */
export interface SubscribeOptions {
  /** Treats the trigger as a pattern, in which `*` stands for any text and `?` for one character. */
  readonly pattern?: boolean;
}

/** The engine's subscription to the topic, which lasts while it has listeners. */
interface Feed {
  readonly started: Promise<void>;
  readonly stop: AbortController;
}

/**
 * A `PubSubEngine` whose subscribers get the events of all processes, in one order.
 * @example
 * const pubsub = new AspenPubSub(aspen);
 * const resolvers = { Subscription: { posted: { subscribe: () => pubsub.asyncIterableIterator("POSTED") } } };
 */
export class AspenPubSub<Events extends object = Record<string, unknown>> {
  readonly #topic: Lazy<Topic<string>>;
  readonly #serialize: (payload: unknown) => string;
  readonly #deserialize: (text: string) => unknown;
  /** Whether a `Buffer` arrives as one. An application with a serializer or deserializer decides that by itself. */
  readonly #keepsBuffers: boolean;
  readonly #onError: (error: unknown) => void;
  readonly #listeners = new Listeners();
  /**
   * Makes `publish` wait for a subscription that is still starting, so that the subscription gets the event. The user
   * of an iterator has no way to wait for that start.
   */
  readonly #order = new LocalOrder();
  #feed: Feed | undefined;
  #lastId = 0;

  constructor(client: ClientSource, options: PubSubOptions = {}) {
    const keys = lazyNamespaceOf(client, options, "graphql", ["serializer", "deserializer", "reviver", "onError"]);
    const { serializer, deserializer, reviver } = options;
    if (reviver && deserializer) throw new AspenError("invalid_request", "give reviver or deserializer, not both");
    this.#keepsBuffers = !serializer && !deserializer;
    this.#topic = keys.map((namespace) => namespace.topic(TOPIC, { codec: text() }));
    // JSON has no text for `undefined`, which is the payload of an event that only signals.
    this.#serialize = serializer ?? ((payload) => JSON.stringify(payload) ?? "");
    this.#deserialize = deserializer ?? ((json) => (json === "" ? undefined : (JSON.parse(json, reviver) as unknown)));
    this.#onError = bindToContext(options.onError ?? warn);
  }

  /** Resolves when the cluster has the event. */
  async publish<Trigger extends keyof Events & string>(trigger: Trigger, payload: Events[Trigger]): Promise<void> {
    const message = messageOf(
      triggerOf(trigger),
      this.#serialize(payload),
      this.#keepsBuffers && Buffer.isBuffer(payload),
    );
    await this.#inOrder("add", () => this.#topic.use((topic) => topic.publish(message)));
  }

  /**
   * Resolves with the id for `unsubscribe` when the subscription has started. The listener runs in the asynchronous
   * context of this call.
   */
  async subscribe<Trigger extends keyof Events & string, Payload extends Events[Trigger] = Events[Trigger]>(
    trigger: Trigger,
    onMessage: (payload: Payload) => unknown,
    options?: SubscribeOptions,
  ): Promise<number> {
    if (typeof onMessage !== "function") throw new AspenError("invalid_request", "the listener must be a function");
    const call = async (payload: unknown): Promise<unknown> => onMessage(payload as Payload);
    const onPayload = bindToContext((payload: unknown) => void call(payload).catch(this.#onError));
    const { id, started } = this.#listen([trigger], options, { onPayload, onEnd: () => {} });
    await started;
    return id;
  }

  unsubscribe(id: number): void {
    this.#listeners.delete(id);
    if (this.#listeners.size > 0) return;
    this.#feed?.stop.abort();
    this.#feed = undefined;
  }

  /**
   * Returns an iterator that subscribes at its first `next`, and ends with `return` or when the engine or client
   * closes.
   */
  asyncIterableIterator<Payload>(
    triggers: string | readonly string[],
    options?: SubscribeOptions,
  ): PubSubAsyncIterableIterator<Payload> {
    const iterator: AsyncIterableIterator<Payload> = new PayloadIterator((handlers) => {
      const { id, started } = this.#listen([triggers].flat(), options, handlers);
      return { started, stop: () => this.unsubscribe(id) };
    });
    // The cast is needed because `PubSubEngine` demands the library's own class, which has private members.
    return iterator as PubSubAsyncIterableIterator<Payload>;
  }

  /** The name of `asyncIterableIterator` in graphql-redis-subscriptions, and in version 2 of graphql-subscriptions. */
  asyncIterator<Payload>(
    triggers: string | readonly string[],
    options?: SubscribeOptions,
  ): AsyncIterableIterator<Payload> {
    return this.asyncIterableIterator<Payload>(triggers, options);
  }

  /** Ends all subscriptions. The client stays open. */
  async close(): Promise<void> {
    this.#feed?.stop.abort();
    this.#feed = undefined;
    this.#listeners.endAll();
  }

  #listen(
    triggers: readonly string[],
    options: SubscribeOptions | undefined,
    handlers: Pick<Listener, "onPayload" | "onEnd">,
  ): { id: number; started: Promise<void> } {
    const id = ++this.#lastId;
    this.#listeners.add(id, { ...handlers, triggers: triggers.map(triggerOf), isPattern: options?.pattern === true });
    // The one subscription to the topic serves all listeners, so it must not keep the async context of the first.
    this.#feed ??= outsideContext(() => this.#startFeed());
    const started = this.#feed.started.catch((error: unknown) => {
      this.unsubscribe(id);
      throw error;
    });
    return { id, started };
  }

  #inOrder<Result>(access: "add" | "readEntries", call: () => Promise<Result>, signal?: AbortSignal): Promise<Result> {
    return this.#order.run(this.#order.enter({ keys: [TOPIC] }, access), { signal }, call);
  }

  #startFeed(): Feed {
    const stop = new AbortController();
    const { signal } = stop;
    const open = (): Promise<AsyncIterable<string>> => this.#topic.use((topic) => topic.subscribe({ signal }));
    const read = async (opened: AsyncIterable<string>[]): Promise<void> => {
      const next = async (): Promise<AsyncIterable<string>> => opened.pop() ?? open();
      await follow(next, (message) => this.#deliver(message), this.#onError, signal);
      // If the subscription ended without being stopped, the client has closed, so the engine closes too.
      if (!signal.aborted) await this.close();
    };
    const started = this.#inOrder("readEntries", open, signal).then(
      (first) => void read([first]),
      (error: unknown) => {
        if (!signal.aborted) throw error;
      },
    );
    return { started, stop };
  }

  #deliver(message: string): void {
    const { trigger, payload, isBuffer } = partsOf(message);
    const listeners = this.#listeners.of(trigger);
    if (listeners.size === 0) return;
    const value =
      isBuffer && this.#keepsBuffers
        ? Buffer.from((JSON.parse(payload) as { data: number[] }).data)
        : this.#deserialize(payload);
    for (const { onPayload } of listeners) onPayload(value);
  }
}
