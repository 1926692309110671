import { assertNoSurplus } from "../src/arguments/surplus.ts";

interface Store {
  get(key: string, options?: object): Promise<void>;
}

export function countsFollowTheParameters(): void {
  assertNoSurplus<Store["get"]>("get", 2, []);
  // @ts-expect-error `get` has only two parameters
  assertNoSurplus<Store["get"]>("get", 3, []);
  // @ts-expect-error the type of the function is missing
  assertNoSurplus("get", 2, []);
}
