import type { KeyValueStateMachine } from "@aspenjs/kv";
import { assert } from "@aspenjs/runtime/internal";
import type { CachePart } from "./cache-layout.ts";
import type { SharedCache } from "./shared-cache.ts";

/** The SQLite state machine, as far as it shares its cache. Importing its class instead would load native code. */
export interface CachingMachine extends KeyValueStateMachine {
  /** Moves the cache to memory that another thread can read. `send` gets each part of that memory, once. */
  shareCache(send: (part: CachePart) => void): SharedCache;
}

/** Moves a state machine's cache to shared memory. The machine must come from `openSqliteStateMachine`. */
export function shareCache(machine: KeyValueStateMachine, send: (part: CachePart) => void): SharedCache {
  assert("shareCache" in machine, "only the machine on SQLite has a cache");
  return (machine as CachingMachine).shareCache(send);
}
