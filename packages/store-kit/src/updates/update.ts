import type { CallOptions } from "@aspenjs/kv";
import { assertUserKey, wrongCall } from "@aspenjs/kv/internal";
import { AspenError } from "@aspenjs/runtime";
import { bindToContext } from "@aspenjs/runtime/internal";
import { environmentOf, keyspaceOf, pin } from "../pipeline/keyspace.ts";
import type { UpdateOptions } from "../convenience/short-forms.ts";
import { callOptionsOf, lifetimeOf } from "../convenience/call-options.ts";
import type { ValueCoder } from "../views/value-coder.ts";
import { UpdateCall, type State, type Outcome } from "./update-call.ts";
import { UpdateQueue } from "./update-queue.ts";

export type ValueChange<Value> = (current: Value | undefined) => Value | undefined | PromiseLike<Value | undefined>;

/**
 * The longest deadline, as for every client call. It is checked before a call joins a batch, because the store would
 * reject the request of the whole batch for one deadline that is too long.
 */
const DEADLINE_MS_MAX = 3_600_000;

/** The queues of a client's updates, by full key, so that all views share them. A queue exists only while it has calls. */
class UpdateQueues {
  readonly byKey = new Map<string, UpdateQueue>();
}

/**
 * @param subOptions the options for its requests, if the update is a sub-request of another call
 * @throws AspenError `invalid_request`, `key_too_large`
 */
export function update<Value>(
  coder: ValueCoder<Value>,
  key: string,
  change: ValueChange<Value>,
  options: UpdateOptions | undefined,
  subOptions?: CallOptions,
): Promise<Value | undefined> {
  const store = pin(coder.store);
  assertUserKey(key);
  const lifetime = lifetimeOf(store, options);
  const { deadlineMs = 1 } = options ?? {};
  if (!(deadlineMs > 0 && deadlineMs <= DEADLINE_MS_MAX)) {
    throw new AspenError("invalid_request", `a deadline is more than 0 and at most ${DEADLINE_MS_MAX} ms`);
  }
  return new Promise((resolve, reject) => {
    const rejected = (error: unknown): Outcome => ({ kind: "unchanged", settle: () => reject(error) });
    const outcomeOf = (state: State, value: Value | undefined): Outcome => {
      if (value !== undefined) {
        const bytes = coder.encode(key, value);
        // The caller gets the value as a read would return it. For example, a date in JSON has become text.
        const stored = coder.decode(key, new Uint8Array(bytes), { outcome: "not_applied" });
        return { kind: "changed", bytes, settle: () => resolve(stored) };
      }
      if (state === undefined) return { kind: "unchanged", settle: () => resolve(undefined) };
      const problem = "the callback returned undefined for a key that exists. Return the new value, or call delete";
      throw wrongCall(problem, 'update("key", (user) => user && { ...user, seen: true })');
    };
    const apply = (state: State): Outcome | Promise<Outcome> => {
      try {
        // The bytes are copied, because a callback may change its argument and then throw.
        const next = change(state && coder.decode(key, new Uint8Array(state), { outcome: "not_applied" }));
        if (!isPromiseLike(next)) return outcomeOf(state, next);
        return Promise.resolve(next)
          .then((value) => outcomeOf(state, value))
          .catch(rejected);
      } catch (error) {
        return rejected(error);
      }
    };
    const { retryClock: clock } = environmentOf(store);
    const inContext = bindToContext(<Result>(run: () => Result) => run());
    enqueue(
      new UpdateCall({ ...callOptionsOf(options), store, key, subOptions, lifetime, clock, apply, inContext, reject }),
    );
  });
}

function enqueue(call: UpdateCall): void {
  if (call.isEnded) return;
  const { root, prefix, environment } = keyspaceOf(call.options.store);
  // An update that `touch` makes as a sub-request gets a separate queue. The requests of other updates wait until
  // `touch` completes, so sharing their queue would deadlock.
  const key = (call.options.subOptions === undefined ? "" : "\u0000") + prefix + call.options.key;
  const queues = root.state.get(UpdateQueues).byKey;
  const queue = queues.get(key) ?? new UpdateQueue(environment, enqueue, () => queues.delete(key));
  queues.set(key, queue);
  queue.push(call);
}

function isPromiseLike<Value>(value: Value | PromiseLike<Value>): value is PromiseLike<Value> {
  return typeof (value as Partial<PromiseLike<Value>> | null | undefined)?.then === "function";
}
