import type { LargeValueStore } from "@aspenjs/kv";
import { LARGE_VALUE_METHODS, STORE_METHODS } from "@aspenjs/kv/internal";
import { publicObject, type Tracer } from "@aspenjs/store-kit/internal";

type Method = (first: unknown, second: unknown) => Promise<unknown>;

const METHODS = { ...STORE_METHODS, ...LARGE_VALUE_METHODS };

/**
 * Returns two stores. `checked` is for the application, and checks the shape of all arguments. `unchecked` is for views
 * and primitives, which check their own arguments and make their own spans. If the application replaces a method of its
 * store, as a spy in a test does, the replacement gets the requests of both stores.
 */
export function createStores(
  requests: LargeValueStore,
  tracer?: Tracer,
): Record<"checked" | "unchecked", LargeValueStore> {
  const checked = publicObject(METHODS, requests, { tracer });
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
