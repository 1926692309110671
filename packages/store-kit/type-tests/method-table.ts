import { is, signature } from "@aspenjs/kv/internal";
import { publicObject, sync, timed } from "../src/methods/method-table.ts";

interface Store {
  get(key: string, options?: object): Promise<void>;
  put(key: string, value: string, options?: object): Promise<void>;
  put(request: object): Promise<void>;
  close(options?: object): Promise<void>;
}

export function rowsFollowTheParameters(store: Store): void {
  publicObject({ get: timed(2), put: sync(3) }, store);
  publicObject({ get: signature("get()", { key: is.string, options: is.anything }), put: timed(3) }, store);
  // @ts-expect-error an optional parameter counts
  publicObject({ get: timed(1), put: timed(3) }, store);
  // @ts-expect-error a signature names every parameter
  publicObject({ get: signature("get()", { key: is.string }), put: timed(3) }, store);
  // @ts-expect-error the longest overload counts
  publicObject({ get: timed(2), put: timed(1) }, store);
  // @ts-expect-error `put` has no row
  publicObject({ get: timed(2) }, store);
}
