/**
 * The dialogs that create, edit and delete keys. A single key is written only if it is still as the user has seen it.
 */
import { join } from "node:path";
import type { CallOptions, KeyRange, LeaseBinding, Revision, TransactionCommand } from "@aspenjs/kv";
import {
  decodeText,
  encodeText,
  formatBytes,
  formatCount,
  parseDuration,
  UsageError,
  type CheckedEntry,
} from "@aspenjs/operator/internal";
import { AspenError } from "@aspenjs/runtime";
import { temporaryFolder } from "@aspenjs/runtime/internal/fs";
import { deleteInSteps } from "@aspenjs/store-kit/internal";
import type { Resources, ClusterClient } from "../cluster/resources.ts";
import { limits } from "../limits.ts";
import type { ActionContext, Dialog } from "../state/dialog.ts";

export function createKeyDialog(folder: string): Dialog {
  const ttlOf = (text = ""): number | undefined => (text.trim() === "" ? undefined : parseDuration(text.trim()));
  return {
    title: "Create a key",
    fields: [
      { name: "key", label: "Key", initial: folder },
      { name: "value", label: "Value", hint: "one line; press e afterwards to edit more" },
      { name: "ttl", label: "Lifetime", hint: "such as 30s or 24h; empty: until it is deleted" },
    ],
    review: ({ key = "", value = "", ttl }) => {
      if (key === "") throw new UsageError("a key must not be empty");
      const time = ttlOf(ttl) === undefined ? "" : `, for ${ttl}`;
      return { lines: [`Creates ${key} with ${encodeText(value).byteLength} bytes${time}, unless it exists.`] };
    },
    act: async ({ key = "", value = "", ttl }, { cluster, options }) => {
      const ttlMs = ttlOf(ttl);
      const binding = ttlMs === undefined ? {} : { ttlMs };
      const change = { key, value: encodeText(value), binding, expected: 0 };
      if (await setIfUnchanged(cluster.client, change, options)) return { kind: "done", text: `${key} is created` };
      throw new AspenError("conflict", `${key} exists already; press e to edit it`);
    },
  };
}

export function deleteKeyDialog(key: string, modRevision: Revision): Dialog {
  return {
    title: "Delete a key",
    review: () => ({ lines: [`Deletes ${key} if it is still as you see it, at revision ${modRevision}.`] }),
    act: async (_values, { cluster, options }) => {
      const expected = { kind: "modRevision", modRevision } as const;
      const result = await cluster.client.store.write({ kind: "compareAndDelete", key, expected }, options);
      if (result.outcome === "ok") return { kind: "done", text: `${key} is deleted` };
      if (result.actual === undefined) return { kind: "done", text: `${key} was deleted before` };
      throw new AspenError("conflict", `${key} has changed meanwhile, and was not deleted; look at it again`);
    },
  };
}

/** The dialog that shows how many keys start with the prefix, and then deletes them all. */
export function deleteFolderDialog(prefix: string): Dialog {
  const range: KeyRange = { kind: "prefix", prefix };
  const count = async ({ cluster, options }: Resources): Promise<number> => {
    const page = await cluster.client.store.scan({ range, limit: 0 }, options);
    return page.count;
  };
  return {
    title: "Delete all keys with a prefix",
    review: async (_values, resources) => {
      const keys = await count(resources);
      if (keys === 0) throw new AspenError("not_found", `no key starts with ${prefix}`);
      const isAtomic = keys <= limits.deleteAtOnceKeys;
      return {
        lines: [
          `Deletes ${formatCount(keys)} ${keys === 1 ? "key that starts" : "keys that start"} with ${prefix}`,
          isAtomic
            ? "They are deleted at one revision."
            : `They are deleted in parts of ${formatCount(limits.deletePartKeys)}: keys that are written meanwhile may remain.`,
        ],
        proof: String(keys),
      };
    },
    act: async (_values, context) => {
      if ((await count(context)) > limits.deleteAtOnceKeys) return deleteInParts(range, context);
      const { cluster, options } = context;
      const { deletedCount } = await cluster.client.store.write({ kind: "deleteRange", range }, options);
      return deletedText(deletedCount);
    },
  };
}

async function deleteInParts(range: KeyRange, { cluster, options, report }: ActionContext) {
  let deleted = 0;
  for await (const { deletedCount } of deleteInSteps(cluster.client.store, range, limits.deletePartKeys, options)) {
    deleted += deletedCount;
    if (deleted > 0) report(`${formatCount(deleted)} keys are deleted`);
  }
  return deletedText(deleted);
}

function deletedText(count: number) {
  return { kind: "done", text: `${formatCount(count)} ${count === 1 ? "key is" : "keys are"} deleted` } as const;
}

export type EditOutcome =
  | { readonly kind: "saved" | "unchanged" | "gone" }
  /** The write has failed, for example because the ticket expired meanwhile. The user's text is in a file. */
  | { readonly kind: "failed"; readonly problem: string }
  /**
   * The key changed while it was being edited. The user's text is in a file, and the dialog offers to write it anyway.
   */
  | { readonly kind: "conflict"; readonly dialog: Dialog };

/** Opens the value in the user's editor, and saves it if the key has not changed meanwhile. */
export async function editKey(key: string, { cluster, host, options }: Resources): Promise<EditOutcome> {
  const { store } = cluster.client;
  const [entry] = (await store.getMulti({ keys: [key], omitLargeValues: true }, options)).entries;
  if (entry === undefined) return { kind: "gone" };
  if (entry.blob !== undefined && entry.blob.byteLength > limits.editedFileBytesMax) {
    const size = formatBytes(entry.blob.byteLength);
    throw new AspenError(
      "value_too_large",
      `the value has ${size}; "aspen kv get KEY --file FILE" writes it to a file`,
    );
  }
  const before = entry.blob === undefined ? entry.value : await store.readBlob(entry.blob, options);
  const value = withoutAddedLineEnd(before, await host.edit(before, key));
  if (Buffer.from(value).equals(before)) return { kind: "unchanged" };
  const keep = () => host.createFile(join(temporaryFolder(), `aspen-edit-${host.clock.wallMs()}`), value);
  try {
    if (await setKeepingLifetime(cluster.client, { entry, value }, options)) return { kind: "saved" };
  } catch (error) {
    if (!(error instanceof AspenError)) throw error;
    return { kind: "failed", problem: `your text is in ${await keep()}; the write has failed: ${error.message}` };
  }
  return { kind: "conflict", dialog: overwriteDialog({ entry, value }, await keep()) };
}

function overwriteDialog({ entry: { key, expiry }, value }: EditedEntry, path: string): Dialog {
  let present: CheckedEntry | undefined;
  // A key that has expired meanwhile must not come back for ever.
  const anew = expiry === undefined ? {} : { ttlMs: expiry.ttlMs };
  return {
    title: "The key has changed while you edited it",
    review: async (_values, { cluster, options }) => {
      [present] = (await cluster.client.store.getMulti({ keys: [key], omitLargeValues: true }, options)).entries;
      const state = present === undefined ? "was deleted" : `is at revision ${present.modRevision} now`;
      return {
        lines: [
          `${key} ${state}. Nothing was overwritten, and your text is in ${path}`,
          "Do you want to replace the current value with yours?",
        ],
      };
    },
    act: async (_values, { cluster, options }) => {
      const isSet =
        present === undefined
          ? await setIfUnchanged(cluster.client, { key, value, binding: anew, expected: 0 }, options)
          : await setKeepingLifetime(cluster.client, { entry: present, value }, options);
      if (isSet) return { kind: "done", text: `${key} has your value now` };
      throw new AspenError("conflict", `${key} has changed once more; your text is in ${path}`);
    },
  };
}

/** Removes the final newline that most editors add to a file, if the value was text and had none before the edit. */
function withoutAddedLineEnd(before: Uint8Array, after: Uint8Array): Uint8Array {
  const [lineEnd] = encodeText("\n");
  const isAdded = before.at(-1) !== lineEnd && after.at(-1) === lineEnd && decodeText(before) !== undefined;
  return isAdded ? after.subarray(0, -1) : after;
}

interface EditedEntry {
  readonly entry: CheckedEntry;
  readonly value: Uint8Array;
}

/** @returns false if the key has changed since it was read */
function setKeepingLifetime(
  client: ClusterClient,
  { entry, value }: EditedEntry,
  options: CallOptions,
): Promise<boolean> {
  const { key, modRevision: expected } = entry;
  return setIfUnchanged(client, { key, value, binding: { keepLifetime: true }, expected }, options);
}

interface ConditionalSet {
  readonly key: string;
  readonly value: Uint8Array;
  readonly binding: LeaseBinding;
  /** The revision at which the key must have been changed last, or 0 if the key must not exist. */
  readonly expected: Revision;
}

async function setIfUnchanged(
  client: ClusterClient,
  { key, value, binding, expected }: ConditionalSet,
  options: CallOptions,
): Promise<boolean> {
  const command: TransactionCommand = {
    kind: "transaction",
    compares: [{ key, target: "modRevision", operator: "=", number: expected }],
    success: [{ kind: "set", key, value, ...binding }],
    failure: [],
  };
  const { succeeded } = await client.store.write(command, options);
  return succeeded;
}
