import type { KeyValueStore } from "@aspenjs/kv";
import { createVirtualClock } from "@aspenjs/runtime/deterministic";
import { createMemoryKeyValueStore } from "@aspenjs/kv-rules/memory";
import type { KeyValueStoreSubject } from "../src/key-value-store-subject.ts";

/** A new store in memory with a virtual clock. `wrap` may put a faulty store in front of it. */
export function memorySubject(wrap: (store: KeyValueStore) => KeyValueStore = (store) => store): KeyValueStoreSubject {
  const clock = createVirtualClock();
  return {
    store: wrap(createMemoryKeyValueStore({ clock })),
    pass: (durationMs) => clock.advance(durationMs),
  };
}
