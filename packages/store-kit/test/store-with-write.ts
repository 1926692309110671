import type { KeyValueStore, WriteCommand, WriteResult } from "@aspenjs/kv";
import { storeWithScan } from "./store-with-scan.ts";

/** Another client of the store, whose writes pass through `around`. */
export function storeWithWrite(
  store: KeyValueStore,
  around: (command: WriteCommand, write: () => Promise<WriteResult>) => Promise<WriteResult>,
): KeyValueStore {
  return {
    ...storeWithScan(store, (request, options) => store.scan(request, options)),
    write: (command, options) => around(command, () => store.write(command, options)) as never,
  };
}
