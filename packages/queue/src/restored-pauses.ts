import type { KeyValueEntry } from "@aspenjs/kv";
import { SYSTEM_KEY_PREFIX } from "@aspenjs/kv/internal";
import { PREFIX_DEFAULT, unescapeName } from "@aspenjs/store-kit/internal/primitives";
import { NO_BYTES, QueueKeys } from "./queue-keys.ts";

/** The folders that `queue-keys.ts` lists. */
const FOLDERS =
  "jobs/(?:waiting|active|blocked)|rests|job-ids|groups|returns|job-data|wakes|completed|cancelled|ended-ids|" +
  "successors|dates|search|dead|schedules|rate|workers|turns|totals";
const REST = `queue/[^/]+/(?=(?:${FOLDERS})/|(?:settings|paused)$)`;
/** The default prefix is tried first, so that a namespace which looks like a queue does not hide the queues in it. */
const QUEUE_PREFIX = new RegExp(`^(?:.*?${PREFIX_DEFAULT}|.*?)${REST}`, "s");

/**
 * Finds the queues among the entries of a backup, and makes the entries that pause them. No list of queues is stored,
 * and namespaces and prefixes are arbitrary, so a queue is recognized by the layout of its keys.
 */
export class RestoredPauses {
  /** The entry that each queue needs, by the prefix of its keys. A queue that is paused already needs none. */
  readonly #pauses = new Map<string, KeyValueEntry | undefined>();

  /** The queues as a user names them. `prefix` includes the namespace, and is `undefined` if it is the default. */
  get queues(): readonly { readonly name: string; readonly prefix: string | undefined }[] {
    return [...this.#pauses.keys()].map((keyPrefix) => {
      const nameStart = keyPrefix.lastIndexOf("/", keyPrefix.length - 2) + 1;
      const prefix = keyPrefix.slice(0, nameStart - "queue/".length);
      return {
        name: unescapeName(keyPrefix.slice(nameStart, -1)),
        prefix: prefix === PREFIX_DEFAULT ? undefined : prefix,
      };
    });
  }

  /** @param deletedKeys the keys that changes after the backup have deleted */
  note(entries: readonly KeyValueEntry[], deletedKeys: readonly string[] = []): void {
    for (const key of deletedKeys) {
      const prefix = key.endsWith("/paused") ? QUEUE_PREFIX.exec(key)?.[0] : undefined;
      if (prefix !== undefined && key === new QueueKeys(prefix).paused) this.#pauses.set(prefix, pauseEntry(key, 1));
    }
    for (const { key, modRevision } of entries) {
      if (!key.includes("queue/") || key.startsWith(SYSTEM_KEY_PREFIX)) continue;
      const prefix = QUEUE_PREFIX.exec(key)?.[0];
      if (prefix === undefined) continue;
      const { paused } = new QueueKeys(prefix);
      if (key === paused) this.#pauses.set(prefix, undefined);
      if (this.#pauses.has(prefix)) continue;
      this.#pauses.set(prefix, pauseEntry(paused, modRevision));
    }
  }

  entries(): readonly KeyValueEntry[] {
    return [...this.#pauses.values()].filter((entry) => entry !== undefined);
  }
}

function pauseEntry(key: string, modRevision: number): KeyValueEntry {
  return { key, value: NO_BYTES, createRevision: modRevision, modRevision, version: 1 };
}
