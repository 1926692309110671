import type { KeyValueStore } from "@aspenjs/kv";
import { keyspaceOf } from "../pipeline/keyspace.ts";
import { StoredValues } from "./value-coder.ts";
import { viewOfWatch } from "./watch-view.ts";

/**
 * Returns the methods of a store whose results would have only a reference to a large value, in a form that also reads
 * the content. Applications get these methods. Views, primitives and queues use the references, and read what they need.
 */
export function wholeResults(store: KeyValueStore): Pick<KeyValueStore, "write" | "scan" | "watch"> {
  const coder = new StoredValues(keyspaceOf(store));
  return {
    write: (command, options) => coder.write(command, options),
    async scan(request, options) {
      const page = await coder.store.scan(request, options);
      return { ...page, entries: await coder.forRead(request).entries(page.entries, options) };
    },
    async watch(request, options) {
      const reader = coder.forRead({ ...request });
      return viewOfWatch(await coder.store.watch(request, options), (batch) => reader.batch(batch));
    },
  };
}
