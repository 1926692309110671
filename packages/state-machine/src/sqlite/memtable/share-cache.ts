import type { KeyValueStateMachine } from "@aspenjs/api";
import { assert } from "@aspenjs/runtime/internal";
import type { CachePart } from "./cache-layout.ts";
import type { SharedCache } from "./shared-cache.ts";

/** The machine on SQLite. Its class is not imported, because that would load native code. */
export interface CachingMachine extends KeyValueStateMachine {
  /** Moves the cache to memory that another thread can read. `send` gets each part of that memory, once. */
  shareCache(send: (part: CachePart) => void): SharedCache;
}

/** @param machine one that `openSqliteStateMachine` has opened */
export function shareCache(machine: KeyValueStateMachine, send: (part: CachePart) => void): SharedCache {
  assert("shareCache" in machine, "only the machine on SQLite has a cache");
  return (machine as CachingMachine).shareCache(send);
}
