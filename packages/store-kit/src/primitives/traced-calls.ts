import type { Invoker } from "@aspenjs/kv/internal";
import type { Keyspace } from "../pipeline/keyspace.ts";

/** `lead` lasts as long as a leadership. The other two get their spans from the calls that they make. */
const WITHOUT_SPAN = new Set(["election.lead", "counter.ttl", "queue.result"]);
const RETURNING_HOLDS = new Set(["lock", "tryLock", "semaphore.acquire", "semaphore.tryAcquire"]);

/** Adds a span to each call, if the client makes spans. Only queues are named, because other names often have ids. */
export function withSpans(invoke: Invoker, { environment, prefix }: Keyspace, group?: string, queue?: string): Invoker {
  const { tracer } = environment;
  if (tracer === undefined) return invoke;
  return (method, given, name, parameterCount) => {
    const operation = group === undefined ? name : `${group}.${name}`;
    const call = () => invoke(method, given, name, parameterCount) as Promise<object | undefined>;
    if (WITHOUT_SPAN.has(operation)) return call();
    if (queue !== undefined && (name === "add" || name === "addMany")) {
      return tracer.send(queue, name === "addMany" && Array.isArray(given[0]) ? given[0].length : undefined, call);
    }
    const called = tracer.call({ operation, prefix, queue }, call);
    if (!RETURNING_HOLDS.has(operation)) return called;
    return called.then((hold) => {
      if (hold !== undefined) tracer.instrument(hold, ["release"], { prefix });
      return hold;
    });
  };
}
