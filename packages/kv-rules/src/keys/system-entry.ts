import type { KeyValueEntry } from "@aspenjs/kv";

/** Creates an entry of the system. It takes no revision, so it has the lowest revisions and version that are allowed. */
export function systemEntry(key: string, value: Uint8Array): KeyValueEntry {
  return { key, value, createRevision: 1, modRevision: 1, version: 1 };
}
