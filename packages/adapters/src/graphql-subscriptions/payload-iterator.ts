import { AspenError } from "@aspenjs/runtime";
import type { Listener } from "./listeners.ts";

/** The most unread payloads of an iterator. As many messages may wait in a publisher, so one burst always fits. */
const PAYLOADS_MAX = 100_000;
const DONE = { done: true, value: undefined } as const;

export interface Subscription {
  /** Rejects if the subscription could not start. */
  readonly started: Promise<void>;
  readonly stop: () => void;
}

type Subscribe = (handlers: Pick<Listener, "onPayload" | "onEnd">) => Subscription;

type State =
  | { readonly kind: "new" }
  | { readonly kind: "open"; readonly subscription: Subscription }
  | { readonly kind: "failed"; readonly error: unknown }
  | { readonly kind: "ended" };

/**
 * An iterator over the payloads of a subscription. Like the iterator of graphql-subscriptions, it subscribes at the
 * first `next`, so an unread iterator holds no resources. In addition it ends when the client closes, and limits what
 * it buffers for a slow consumer.
 */
export class PayloadIterator<Payload> implements AsyncIterableIterator<Payload> {
  readonly #subscribe: Subscribe;
  readonly #readers: PromiseWithResolvers<IteratorResult<Payload>>[] = [];
  /** The payloads form a queue of two stacks, because `shift` takes linear time in a long array. */
  #arrived: Payload[] = [];
  #unread: Payload[] = [];
  #state: State = { kind: "new" };

  constructor(subscribe: Subscribe) {
    this.#subscribe = subscribe;
  }

  [Symbol.asyncIterator](): this {
    return this;
  }

  async next(): Promise<IteratorResult<Payload>> {
    if (this.#state.kind === "new") this.#open();
    if (this.#unread.length === 0 && this.#arrived.length > 0) this.#unread = this.#arrived.splice(0).toReversed();
    if (this.#unread.length > 0) return { done: false, value: this.#unread.pop() as Payload };
    if (this.#state.kind === "failed") return this.throw(this.#state.error);
    if (this.#state.kind === "ended") return DONE;
    const reader = Promise.withResolvers<IteratorResult<Payload>>();
    this.#readers.push(reader);
    return reader.promise;
  }

  async return(): Promise<IteratorResult<Payload>> {
    this.#arrived = [];
    this.#unread = [];
    this.#end();
    return DONE;
  }

  async throw(error: unknown): Promise<never> {
    await this.return();
    throw error;
  }

  #open(): void {
    const subscription = this.#subscribe({
      onPayload: (payload) => this.#push(payload as Payload),
      onEnd: () => this.#end(),
    });
    this.#state = { kind: "open", subscription };
    subscription.started.catch((error: unknown) => this.#fail(error));
  }

  #push(value: Payload): void {
    if (this.#state.kind !== "open") return;
    const reader = this.#readers.shift();
    if (reader !== undefined) reader.resolve({ done: false, value });
    else if (this.#arrived.length + this.#unread.length < PAYLOADS_MAX) this.#arrived.push(value);
    else this.#fail(new AspenError("lagged", "the subscriber fell too far behind; subscribe again"));
  }

  /** Ends the iterator with an error, which the consumer gets once, after the payloads that arrived before it. */
  #fail(error: unknown): void {
    if (this.#state.kind !== "open") return;
    const reader = this.#readers.shift();
    reader?.reject(error);
    this.#end();
    if (reader === undefined) this.#state = { kind: "failed", error };
  }

  #end(): void {
    if (this.#state.kind === "open") this.#state.subscription.stop();
    this.#state = { kind: "ended" };
    for (const reader of this.#readers.splice(0)) reader.resolve(DONE);
  }
}
