/** Exposes keys of a document as views with `subscribe` and `getSnapshot`, the shape that UI frameworks expect. */
import { assertNoSurplus, wrongCall } from "@aspenjs/kv/internal";
import { AspenError } from "@aspenjs/runtime";
import { bindToContext, outsideContext } from "@aspenjs/runtime/internal";
import { text, type Codec, type MapSnapshot, type Subscribable } from "@aspenjs/store-kit";
import { frozenMap, Notifier, PLATFORM_CLOCK, warn } from "@aspenjs/store-kit/internal";
import { assertDocument, assertOptionNames, assertText } from "../document/arguments.ts";
import type { News } from "../document/news.ts";
import type { SharedDocument } from "../document/shared-document.ts";
import { ViewedValues, type ViewedKeys } from "./viewed-values.ts";

/** How a view of a document reads values. */
export interface DocumentViewOptions<Value> {
  /** Decodes the stored bytes into values. Default: text. */
  readonly codec?: Codec<Value>;
  /** Called once for each value that cannot be read, with its key in `details.key`. Default: prints a warning. */
  readonly onError?: (error: AspenError) => void;
}

/** The values below a prefix at one moment, in key order. Keys include the prefix. */
export interface PrefixSnapshot<Value> extends MapSnapshot<Value> {
  /** Whether a large value is still being loaded. Until it is, its key keeps its previous value. */
  readonly isLoading: boolean;
}

/** The value of one key at one moment. */
export interface KeySnapshot<Value> {
  readonly value: Value | undefined;
  /** Whether a large value is still being loaded. Until it is, `value` is the previous value. */
  readonly isLoading: boolean;
  /** Why the view has stopped updating: `shutting_down` after the document was closed, or the document's failure. */
  readonly error: AspenError | undefined;
}

type Status = Pick<KeySnapshot<unknown>, "isLoading" | "error">;

const NOTIFIERS = new WeakMap<SharedDocument, Notifier>();

/**
 * The values of all keys that start with the prefix. The view needs no closing.
 * @example
 * const view = viewPrefix(notes, "todos/", { codec: json<Todo>() });
 * const todos = useSyncExternalStore(view.subscribe, view.getSnapshot, view.getSnapshot);
 */
export function viewPrefix<Value = string>(
  document: SharedDocument,
  prefix: string,
  options: DocumentViewOptions<Value> = {},
): Subscribable<PrefixSnapshot<Value>> {
  assertNoSurplus<typeof viewPrefix>("viewPrefix", 3, arguments);
  assertArguments(document, prefix, options, 'viewPrefix(document, "todos/", { codec: json() })');
  return view(document, { prefix }, options, (values, status) => frozenMap(values, status));
}

/**
 * The value of one key. The view needs no closing.
 * @example
 * const view = viewKey(notes, "title");
 * const { value } = useSyncExternalStore(view.subscribe, view.getSnapshot, view.getSnapshot);
 */
export function viewKey<Value = string>(
  document: SharedDocument,
  key: string,
  options: DocumentViewOptions<Value> = {},
): Subscribable<KeySnapshot<Value>> {
  assertNoSurplus<typeof viewKey>("viewKey", 3, arguments);
  assertArguments(document, key, options, 'viewKey(document, "title", { codec: json() })');
  return view(document, { key }, options, (values, status) => Object.freeze({ value: values.get(key), ...status }));
}

function view<Value, Snapshot extends Status>(
  document: SharedDocument,
  keys: ViewedKeys,
  { codec = text() as Codec<unknown> as Codec<Value>, onError = warn }: DocumentViewOptions<Value>,
  snapshotOf: (values: ReadonlyMap<string, Value>, status: Status) => Snapshot,
): Subscribable<Snapshot> {
  const notifier = notifierOf(document);
  // The callbacks are bound to this caller's asynchronous context, because decoding happens later, inside the call of
  // another writer or reader.
  // The bytes are copied, because they belong to the store or to a pending write, and a codec may return them.
  const decode = bindToContext((bytes: Uint8Array) => codec.decode(new Uint8Array(bytes)));
  const onUnreadable = bindToContext((error: AspenError) => void report(onError, error));
  const viewed = new ViewedValues({
    document,
    keys,
    codec: { decode },
    onUnreadable,
    onLoaded: () => notifier.changed(),
  });
  let snapshot: Snapshot | undefined;
  let shownVersion = 0;
  return notifier.subscribable(() => {
    viewed.refresh();
    const { version, isLoading, error } = viewed;
    if (snapshot?.isLoading !== isLoading || snapshot.error !== error || shownVersion !== version) {
      snapshot = snapshotOf(viewed.values, { isLoading, error });
      shownVersion = version;
    }
    return snapshot;
  });
}

function notifierOf(document: SharedDocument): Notifier {
  const known = NOTIFIERS.get(document);
  if (known !== undefined) return known;
  const notifier = new Notifier(PLATFORM_CLOCK);
  NOTIFIERS.set(document, notifier);
  document.pending.onChange = (change) => (change === "added" ? notifier.changedByUser() : notifier.changed());
  const { news, arrivals } = document.replica;
  for (const each of [news, arrivals]) void outsideContext(() => follow(each, notifier));
  return notifier;
}

async function follow(news: News, notifier: Notifier): Promise<void> {
  while (!news.isOver) {
    await news.next;
    notifier.changed();
  }
}

async function report(onError: (error: AspenError) => unknown, error: AspenError): Promise<void> {
  // The callback is deferred, because snapshots are taken during rendering, when a component must not set state.
  await Promise.resolve();
  try {
    await onError(error);
  } catch (failure) {
    warn(new AspenError("internal", `onError of a view failed with ${String(failure)}, for: ${error.message}`));
  }
}

/** Validates the arguments of a view, for callers that have no type checker. */
function assertArguments(document: unknown, keys: unknown, options: unknown, example: string): void {
  assertDocument(document, example);
  assertText("the key or prefix", keys, example);
  assertOptionNames(options, ["codec", "onError"], example);
  const { codec } = options as { readonly codec?: Partial<Codec<unknown>> | null };
  if (codec !== undefined && typeof codec?.decode !== "function") {
    throw wrongCall("the codec has no function decode", example);
  }
}
