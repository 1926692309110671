import type { LargeValueStore } from "@aspenjs/kv";
import { LARGE_VALUE_METHODS, STORE_METHODS } from "@aspenjs/kv/internal";
import { publicObject, wholeResults, type Tracer } from "@aspenjs/store-kit/internal";

type Method = (first: unknown, second: unknown) => Promise<unknown>;

const METHODS = { ...STORE_METHODS, ...LARGE_VALUE_METHODS };

/**
 * Returns two stores. `checked` is for the application, checks the shape of all arguments, and returns large values
 * whole. `unchecked` is for views and primitives, which check their own arguments, make their own spans, and read the
 * large values that they need. If the application replaces a method of its store, as a spy in a test does, the
 * replacement gets the requests of both stores.
 */
export function createStores(
  requests: LargeValueStore,
  tracer?: Tracer,
): Record<"checked" | "unchecked", LargeValueStore> {
  const bound = Object.keys(METHODS).map((name) => [name, (Reflect.get(requests, name) as Method).bind(requests)]);
  const whole = { ...Object.fromEntries(bound), ...wholeResults(requests) } as LargeValueStore;
  const checked = publicObject(METHODS, whole, { tracer });
  const methods = checked as unknown as Record<string, Method>;
  const unchecked = Object.entries(methods).map(([name, original]): [string, Method] => {
    const method = requests[name as keyof LargeValueStore] as Method;
    return [
      name,
      (first, second) => {
        const current = methods[name] as Method;
        return current === original ? method.call(requests, first, second) : current.call(checked, first, second);
      },
    ];
  });
  return { checked, unchecked: Object.fromEntries(unchecked) as unknown as LargeValueStore };
}
