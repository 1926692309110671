import { compareKeys, type KeyValueEntry } from "@aspenjs/kv";
import { writeLevelIn } from "@aspenjs/kv/internal";
import type { SnapshotReader } from "@aspenjs/ports";
import { encodeBackupEntries } from "@aspenjs/protocol/internal";
import { firstWhere } from "@aspenjs/runtime/internal";
import { backUp } from "../snapshots/backed-up-keys.ts";
import { readCanonicalState } from "../snapshots/canonical-state.ts";

/** Reads a snapshot of the memory backend, as backups need it. */
export function memorySnapshotReader(bytes: Uint8Array): SnapshotReader {
  const { entries, state } = readCanonicalState(bytes);
  const all = [...entries];
  const writeLevel = writeLevelIn({ get: (key) => all.find((entry) => entry.key === key) });
  const pages: (readonly KeyValueEntry[])[] = [];
  return {
    contents: backUp(all, { ...state, leases: state.leases.leases }, writeLevel, (page) => pages.push(page)),
    async entriesAfter(after) {
      const isAfter = (entry: KeyValueEntry | undefined): boolean => compareKeys(entry?.key ?? "", after) > 0;
      const page = pages[firstWhere(pages, (each) => isAfter(each.at(-1)))]?.filter(isAfter) ?? [];
      const lastKey = page.at(-1)?.key;
      return lastKey === undefined ? undefined : { part: encodeBackupEntries(page), lastKey };
    },
    close: () => Promise.resolve(),
  };
}
