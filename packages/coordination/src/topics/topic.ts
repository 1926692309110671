/**
 * A topic is one key. Publishers overwrite it with batches of messages, and subscribers watch it. The store applies each write
 * once, and a watch reports each revision once and in order, so both hold for messages too.
 */
import { limitArguments } from "@aspenjs/api/internal";
import { json, withCodec, type ChangeWatch, type Codec, type IterablePromise } from "@aspenjs/api/views";
import { AspenError } from "@aspenjs/runtime";
import { assertOptions } from "../arguments.ts";
import type { Context } from "../context.ts";
import { AnySignal, type WaitOptions } from "../signals.ts";
import { assertCodec, decodeWith, encodeWith } from "../transactions/codecs.ts";
import { decodeMessageBatch, encodeMessageBatch } from "./message-batch.ts";
import { post } from "./outbox.ts";

/** The options of a topic. */
export interface TopicOptions<Message> {
  /** Default: JSON. */
  readonly codec?: Codec<Message>;
}

/**
 * Messages in order, each once. Leaving a `for await` loop closes the subscription. The loop ends without an error when the
 * signal aborts or the client is closed. It throws `lagged` if the cluster no longer has the next message.
 */
export interface TopicSubscription<Message> extends AsyncIterable<Message>, AsyncDisposable {
  close(): Promise<void>;
}

/** Messages for all who are subscribed at the time. They all get the same order. */
export interface Topic<Message> {
  /**
   * Resolves when the cluster has the message. The messages of a client keep the order of its calls, awaited or not.
   * @throws AspenError `resource_exhausted` while 100,000 messages or 64 MiB wait
   */
  publish(message: Message): Promise<void>;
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
  const { codec = json<Message>() } = topicOptions ?? {};
  assertCodec(codec);
  const topic: Topic<Message> = {
    publish: async (message) => post(context, key, encodeWith(codec, message)),
    subscribe: (options) => {
      const started = subscribe(context, key, codec, options);
      return Object.assign(started, {
        async *[Symbol.asyncIterator]() {
          yield* await started;
        },
      });
    },
  };
  return limitArguments(topic, { publish: 1, subscribe: 1 });
}

async function subscribe<Message>(
  context: Context,
  key: string,
  codec: Codec<Message>,
  options: WaitOptions | undefined,
): Promise<TopicSubscription<Message>> {
  assertOptions(options, ["signal"]);
  const stop = new AnySignal(options?.signal, context.closing);
  const { signal } = stop;
  const close = async (): Promise<void> => stop.abort();
  async function* messagesOf(changes: ChangeWatch<Iterable<Uint8Array>>): AsyncGenerator<Message, void> {
    try {
      for await (const { value = [] } of changes) {
        for (const message of value) {
          if (signal.aborted) return;
          yield decodeWith(codec, new Uint8Array(message), { key });
        }
      }
    } catch (cause) {
      if (!AspenError.isCode(cause, "lagged")) throw cause;
      throw new AspenError(
        "lagged",
        "the subscriber fell too far behind, and may have missed messages; subscribe again",
        { cause },
      );
    } finally {
      stop.abort();
    }
  }
  try {
    const batches = withCodec<Iterable<Uint8Array>>(context.store, {
      encode: encodeMessageBatch,
      decode: decodeMessageBatch,
    });
    const messages = messagesOf(await batches.watch(key, { signal }));
    // A generator would queue `return` behind a `next` that waits for a message.
    const iterator = { next: () => messages.next(), return: () => close().then(() => messages.return()) };
    return { close, [Symbol.asyncDispose]: close, [Symbol.asyncIterator]: () => iterator };
  } catch (error) {
    stop.detach();
    throw error;
  }
}
