import { assertNoSurplus, limitArguments } from "../src/arguments/surplus.ts";

interface Store {
  get(key: string, options?: object): Promise<void>;
  put(key: string, value: string, options?: object): Promise<void>;
  put(request: object): Promise<void>;
  close(options?: object): Promise<void>;
}

export function countsFollowTheParameters(store: Store): void {
  limitArguments(store, { get: 2, put: 3 });
  limitArguments(store, { get: 2 }, { put: 3 });
  // @ts-expect-error an optional parameter counts
  limitArguments(store, { get: 1, put: 3 });
  // @ts-expect-error the longest overload counts
  limitArguments(store, { get: 2 }, { put: 1 });
  // @ts-expect-error `put` has no count
  limitArguments(store, { get: 2 });

  assertNoSurplus<Store["get"]>("get", 2, []);
  // @ts-expect-error `get` has only two parameters
  assertNoSurplus<Store["get"]>("get", 3, []);
  // @ts-expect-error the type of the function is missing
  assertNoSurplus("get", 2, []);
}
