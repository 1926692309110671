import type { LargeValueStore } from "@aspenjs/kv";
import { limitArguments, STORE_ARGUMENTS, STORE_SIGNATURES } from "@aspenjs/kv/internal";
import type { Tracer } from "@aspenjs/store-kit/internal";

type Method = (first: unknown, second: unknown) => Promise<unknown>;

const ARGUMENTS = { ...STORE_ARGUMENTS, putStream: 2, getStream: 2, readBlob: 2, clusterTime: 1 } as const;

/**
 * Returns the store that a program gets, which checks the shape of all arguments, and the one for views and primitives,
 * which have checked theirs and make their own spans. If a program replaces a method of its store, as a spy in a test
 * does, that gets the requests of both.
 */
export function createStores(
  requests: LargeValueStore,
  tracer?: Tracer,
): Record<"checked" | "unchecked", LargeValueStore> {
  const checked = checkedStore(requests);
  tracer?.instrument(checked, [...Object.keys(STORE_ARGUMENTS), "putStream", "getStream"]);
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

function checkedStore(requests: LargeValueStore): LargeValueStore {
  const methods: Record<string, Method> = {};
  for (const [name, check] of Object.entries(STORE_SIGNATURES)) {
    const method = requests[name as keyof LargeValueStore] as Method;
    // The function is not `async`, because each extra promise measurably slows a call.
    methods[name] = (first, second) => {
      try {
        check(first, second);
        return method.call(requests, first, second);
      } catch (error) {
        return Promise.reject(error);
      }
    };
  }
  return limitArguments(methods as unknown as LargeValueStore, ARGUMENTS);
}
