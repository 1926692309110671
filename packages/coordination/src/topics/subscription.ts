import { loadOnDemand } from "#platform/on-demand";
import { AspenError } from "@aspenjs/runtime";
import { isPromise, onAbort, throwIfAborted, unlessAborted } from "@aspenjs/runtime/internal";
import type { Codec, IterablePromise, WaitOptions } from "@aspenjs/store-kit";
import { isBorrowing, isClusterReplaced } from "@aspenjs/store-kit/internal";
import {
  AnySignal,
  assertWaitOptions,
  type Context,
  decodeWith,
  refusalOfOptions,
} from "@aspenjs/store-kit/internal/primitives";

/**
 * The messages of a topic, in order and each once. Leaving a `for await` loop closes the subscription. The loop ends
 * without an error when the signal aborts or the client is closed. It throws `lagged` if the subscriber has fallen too
 * far behind.
 */
export interface TopicSubscription<Message> extends AsyncIterable<Message>, AsyncDisposable {
  close(): Promise<void>;
}

const DONE = { done: true, value: undefined } as const;

export function subscribe<Message>(
  context: Context,
  key: string,
  codec: Codec<Message>,
  options: WaitOptions | undefined,
): IterablePromise<TopicSubscription<Message>, Message> {
  let stop: AnySignal | undefined;
  let isClosed = false;
  const close = async (...given: unknown[]): Promise<void> => {
    const refusal = refusalOfOptions("close", given);
    if (refusal !== undefined) return refusal;
    isClosed = true;
    stop?.abort();
  };
  const start = async (): Promise<TopicSubscription<Message>> => {
    assertWaitOptions(options);
    stop = new AnySignal(options?.signal, context.closing);
    try {
      const messages = await messagesOf(context, key, codec, stop);
      const iterator = iteratorOf(() => messages.next(), close);
      return { close, [Symbol.asyncDispose]: close, [Symbol.asyncIterator]: () => iterator };
    } catch (error) {
      stop.abort();
      throw error;
    }
  };
  const started = start();
  const iterate = (): AsyncIterator<Message> => {
    const opened = started.then((subscription) => subscription[Symbol.asyncIterator]());
    // The rejection is marked as handled, because only `next` reports it, and a consumer may end without calling
    // `next`.
    opened.catch(() => {});
    const unlessClosed = (error: unknown) => (isClosed ? DONE : Promise.reject(error));
    return iteratorOf(() => opened.then((messages) => messages.next(), unlessClosed), close);
  };
  return Object.assign(started, { [Symbol.asyncIterator]: iterate });
}

/**
 * Builds an iterator by hand, because a generator would queue `return` and `throw` behind a `next` that waits for a
 * message.
 */
function iteratorOf<Message>(
  next: () => Promise<IteratorResult<Message>>,
  close: () => Promise<void>,
): AsyncIterableIterator<Message> {
  const iterator = {
    next,
    return: () => close().then(() => DONE),
    throw: (error: unknown) => close().then(() => Promise.reject(error)),
    [Symbol.asyncIterator]: () => iterator,
  };
  return iterator;
}

/**
 * Subscribes to the topic's key, and resolves with an iterator once the subscription has started. It ends when `stop`
 * aborts.
 */
async function messagesOf<Message>(
  context: Context,
  key: string,
  codec: Codec<Message>,
  stop: AnySignal,
): Promise<AsyncIterator<Message>> {
  const { signal } = stop;
  const { inboxesOf } = await loadOnDemand(signal);
  throwIfAborted(signal);
  const {
    root: { store },
    prefix,
  } = context.keyspace;
  const inboxes = inboxesOf(store);
  const inbox = inboxes.join(prefix + key);
  const cursor = inbox.backlog.open();
  onAbort(signal, () => {
    stop.detach();
    inbox.backlog.close(cursor);
    inbox.leave();
  });
  const afterRevision = await unlessAborted(inbox.start(), signal);
  // The bytes are shared with other subscribers. A codec that may keep or change them gets a copy.
  const needsCopy = !isBorrowing(codec);
  async function* read(): AsyncGenerator<Message, void> {
    try {
      while (!signal.aborted) {
        const batch = inbox.backlog.read(cursor, afterRevision);
        if (isPromise(batch)) await batch;
        else {
          for (const message of batch) {
            const nextTick = inboxes.pace();
            if (nextTick) await nextTick;
            if (signal.aborted) break;
            yield decodeWith(codec, needsCopy ? new Uint8Array(message) : message, { key });
          }
        }
      }
      if (isClusterReplaced(signal.reason)) throwIfAborted(signal);
    } catch (error) {
      if (!AspenError.isCode(error, "shutting_down")) throw error;
    } finally {
      stop.abort();
    }
  }
  return read();
}
