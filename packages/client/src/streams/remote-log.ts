import type { CallOptions, LogSubscription, LogSubscriptionRequest, ReplicatedLog } from "@aspenjs/kv";
import { assertLogSubscription } from "@aspenjs/kv/internal";
import { AspenError } from "@aspenjs/runtime";
import { throwIfAborted } from "@aspenjs/runtime/internal";
import { deadlineOf } from "../calls/pending-call.ts";
import type { ChangeStreamOptions } from "./reconnecting-stream.ts";
import { RemoteLogSubscription } from "./remote-log-subscription.ts";

export interface RemoteLogOptions extends ChangeStreamOptions {
  readonly deadlineMsDefault: number;
}

export class RemoteLog implements ReplicatedLog {
  readonly #options: RemoteLogOptions;
  readonly #subscriptions = new Set<RemoteLogSubscription>();
  #isClosed = false;

  constructor(options: RemoteLogOptions) {
    this.#options = options;
  }

  get subscriptionCount(): number {
    return this.#subscriptions.size;
  }

  async subscribe(request: LogSubscriptionRequest = {}, options?: CallOptions): Promise<LogSubscription> {
    assertLogSubscription(request);
    if (this.#isClosed) throw new AspenError("shutting_down", "the client is closed");
    const { signal } = options ?? {};
    const deadlineMs = deadlineOf(options, this.#options.deadlineMsDefault);
    throwIfAborted(signal);
    const subscription = new RemoteLogSubscription({
      request,
      clock: this.#options.clock,
      deadlineMs,
      signal,
      stream: this.#options,
      onEnded: (ended) => {
        this.#subscriptions.delete(ended);
        this.#options.gate?.endWork();
      },
    });
    this.#subscriptions.add(subscription);
    this.#options.gate?.beginWork();
    subscription.start();
    return subscription.opened;
  }

  close(): void {
    this.#isClosed = true;
    this.failAll(new AspenError("shutting_down", "the client was closed"));
  }

  failAll(error: AspenError): void {
    for (const subscription of [...this.#subscriptions]) subscription.fail(error);
  }
}
