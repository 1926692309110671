import type { CallOptions } from "@aspenjs/kv";
import { CallOrder } from "../order/call-order.ts";
import type { QueuePlace } from "../order/queue-place.ts";
import type { Call, CallBody } from "./call.ts";

export interface LifetimeChange {
  readonly key: string;
  readonly modRevision: number;
  readonly ttlMs: number | undefined;
}

/**
 * A place in the order of calls for writes that are still being collected into a batch. It has no keys at first. Its
 * owner releases it.
 */
export interface ReservedPlace {
  readonly place: QueuePlace;
  /** The options that the collected writes must pass, or they would wait behind their own place. */
  readonly subOptions: CallOptions | undefined;
  /** Waits until no earlier call blocks the place, at most for the client's default deadline. */
  readonly reached: () => Promise<void>;
}

/** What a client does for views and primitives besides their single requests. All keys include their namespace. */
export interface Pipeline {
  /** Whether requests on one key take effect in their order, even if they are not awaited. */
  readonly keepsOrder: boolean;
  /** How many calls wait for an earlier call or for a leader, and so cause no load. */
  readonly heldCount: number;
  /** Runs the body after the earlier calls on its keys, and holds back later calls until the body has ended. */
  run<Result>(call: Call, body: CallBody<Result>): Promise<Result>;
  /** Returns the position of an unfinished call on the key, usually the latest, or `undefined` if there is none. */
  latestOn(key: string): number | undefined;
  reservePlace(): ReservedPlace;
  /**
   * Makes the client's `close` wait for a call that has no place in the order of calls, such as `transact`. The client
   * accepts all calls meanwhile, because it cannot tell the requests of that call from new ones.
   */
  delayClose(call: Promise<unknown>): void;
  /**
   * Tells the pipeline that a call of `run` on a range has finished with all keys up to and including `key`, so that
   * calls which wait for those keys can begin.
   * @param subOptions the options that `run` has passed to the body of that call, which identify it
   */
  releaseThrough?(key: string, subOptions: CallOptions | undefined): void;
  /**
   * Changes the lifetime of a key without transferring its value. Returns `false` if the key no longer has
   * `modRevision`, or if the node does not support the request.
   */
  setLifetime?(change: LifetimeChange, options: CallOptions | undefined): Promise<boolean>;
}

/**
 * The pipeline for a user's own store, which leaves the order to that store. Calls begin at once, so their first
 * requests reach the store in the order of the calls. A wrapper around the store of a client also gets this pipeline,
 * because the wrapper may change keys or drop options.
 */
export class PlainPipeline implements Pipeline {
  readonly keepsOrder = false;
  readonly heldCount = 0;
  #order: CallOrder | undefined;

  run<Result>({ options }: Call, body: CallBody<Result>): Promise<Result> {
    return body(options);
  }

  latestOn(key: string): number | undefined {
    return this.#order?.latestOn(key);
  }

  reservePlace(): ReservedPlace {
    const place = (this.#order ??= new CallOrder()).enter({ keys: [] }, "write", undefined);
    return { place, subOptions: undefined, reached: () => place.reached() };
  }

  /** Aspen never closes a user's store. */
  delayClose(): void {}
}
