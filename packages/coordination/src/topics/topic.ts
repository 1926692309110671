/**
 * A topic is one key. Publishers overwrite it with batches of messages, and subscribing clients watch it. The store
 * applies each write once, and a watch reports each revision once and in order, so messages also arrive once and in
 * order.
 */
import { abandonedError, onAbort } from "@aspenjs/runtime/internal";
import { json, type Codec, type IterablePromise, type WaitOptions } from "@aspenjs/store-kit";
import { publicObject, timed } from "@aspenjs/store-kit/internal";
import {
  assertCodec,
  assertOptions,
  assertWaitOptions,
  type Context,
  encodeWith,
} from "@aspenjs/store-kit/internal/primitives";
import { post } from "./outbox.ts";
import { subscribe, type TopicSubscription } from "./subscription.ts";

/** The options of a topic. */
export interface TopicOptions<Message, Input = never> {
  /** Converts messages to bytes and back. Default: JSON. */
  readonly codec?: Codec<Message, Input>;
}

/**
 * A channel whose messages reach everyone who is subscribed at the time. All subscribers get them in the same order.
 */
export interface Topic<Message, Input = never> {
  /**
   * Resolves when the cluster has the message. The messages of a client keep the order of its calls, awaited or not.
   * The deadline and the signal end only the wait, so the message may still be published.
   * @throws AspenError `resource_exhausted` while 100,000 messages or 64 MiB wait
   */
  publish(message: Message | Input, options?: WaitOptions): Promise<void>;
  // This overload lets `messages.map(topic.publish)` pass the type check, although `map` also passes an index.
  publish(message: Message | Input): Promise<void>;
  /** Resolves when the subscription has started. It gets every later message, including those of this client. */
  subscribe(options?: WaitOptions): IterablePromise<TopicSubscription<Message>, Message>;
}

export function createTopic<Message>(
  context: Context,
  name: string,
  topicOptions?: TopicOptions<Message>,
): Topic<Message> {
  const key = `${context.prefixOf("topic", name)}messages`;
  assertOptions(topicOptions, ["codec"]);
  const { codec = json() as Codec<Message> } = topicOptions ?? {};
  assertCodec(codec);
  const topic: Topic<Message> = {
    publish: async (message: Message, given?: WaitOptions | number) => {
      // A number in place of the options is the index that `Array.map` passes.
      const options = typeof given === "number" ? undefined : (given ?? undefined);
      assertWaitOptions(options);
      const signal = options?.signal;
      if (signal?.aborted === true) throw abandonedError(signal, { outcome: "not_applied" });
      const posted = post(context, key, encodeWith(codec, message));
      if (signal === undefined) return posted;
      return new Promise<void>((resolve, reject) => {
        const detach = onAbort(signal, () => reject(abandonedError(signal, { outcome: "unknown" })));
        posted.finally(detach).then(resolve, reject);
      });
    },
    subscribe: (options) => subscribe(context, key, codec, options),
  };
  const table = { publish: timed(2), subscribe: timed(1, { isLasting: true }) };
  return publicObject(table, topic, context.methodScope("topic"));
}
