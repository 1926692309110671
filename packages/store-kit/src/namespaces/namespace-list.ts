import { limits, type CallOptions, type KeyRange, type KeyValueStore, type ReadOptions } from "@aspenjs/kv";
import { assertNoSurplus, SYSTEM_KEY_PREFIX } from "@aspenjs/kv/internal";
import { VIEW_SIGNATURES } from "../views/view-signatures.ts";
import { createNamespace } from "../views/view.ts";
import { NAME_SEPARATOR } from "./namespace-name.ts";

/** The character after the separator. A namespace's name with it appended is greater than all its keys. */
const BEHIND_SEPARATOR = String.fromCodePoint((NAME_SEPARATOR.codePointAt(0) ?? 0) + 1);
const FIRST = "\u0001";
const BEHIND_ALL_KEYS = "\u{10FFFF}".repeat(Math.floor(limits.keyBytesMax / 4) + 1);

/** Asks for the namespaces that contain keys. */
export interface ListNamespacesRequest extends ReadOptions {
  /** Lists the namespaces directly inside this one. Default: those of the store. */
  readonly within?: string;
  /** Also counts the keys of each namespace, which takes one more read each. */
  readonly counts?: boolean;
}

/** A namespace that `listNamespaces` has found. */
export interface NamespaceSummary {
  /** The last part of the path, without the parent's name. */
  readonly name: string;
  /** Includes the keys of nested namespaces. Only with `counts`. */
  readonly keyCount?: number;
}

/**
 * Lists the namespaces directly below the store or below one of its namespaces. They come in the order of their keys,
 * so `a!` comes before `a`, as `a!/` comes before `a/`. Reads one key for each namespace, however many keys it has.
 * Keys that are in no namespace take further reads of up to 1,000 keys each. Every read has its own revision. The
 * deadline applies to each read, the signal to the whole list.
 */
export async function* listNamespaces(
  store: KeyValueStore,
  request: ListNamespacesRequest = {},
  options: CallOptions = {},
): AsyncGenerator<NamespaceSummary, void, void> {
  assertNoSurplus<typeof listNamespaces>("listNamespaces", 3, arguments);
  VIEW_SIGNATURES.store.check(store);
  VIEW_SIGNATURES.listNamespaces.check(request, options);
  const { within, counts = false, ...read } = request;
  const place = within === undefined ? store : createNamespace(store, within);
  let start: string | undefined = FIRST;
  let limit = 1;
  while (start !== undefined) {
    const range: KeyRange = { kind: "range", start, end: BEHIND_ALL_KEYS };
    const { entries, isTruncated } = await place.scan({ ...read, range, limit, keysOnly: true }, options);
    const keys = entries.map((entry) => entry.key);
    const found = keys.find((key) => namespaceOf(key) !== undefined);
    const name = found === undefined ? undefined : namespaceOf(found);
    if (name === undefined) {
      start = isTruncated ? `${keys.at(-1) ?? ""}\u0000` : undefined;
      // The page size grows, because keys outside any namespace often come in long runs.
      limit = Math.min(limits.scanLimitDefault, limit * 4);
      continue;
    }
    if (counts) {
      const everything = { kind: "prefix", prefix: "" } as const;
      const { count } = await createNamespace(place, name).scan({ ...read, range: everything, limit: 0 }, options);
      yield { name, keyCount: count };
    } else yield { name };
    start = name + BEHIND_SEPARATOR;
    limit = 1;
  }
}

/** The first part of the key's path; `undefined` for a key that is in no namespace. */
function namespaceOf(key: string): string | undefined {
  const end = key.indexOf(NAME_SEPARATOR);
  if (end <= 0 || key.slice(0, end).includes(SYSTEM_KEY_PREFIX)) return undefined;
  const rest = key.slice(end + 1);
  return rest === "" || rest.startsWith(SYSTEM_KEY_PREFIX) ? undefined : key.slice(0, end);
}
