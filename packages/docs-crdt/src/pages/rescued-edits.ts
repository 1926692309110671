/// <reference lib="dom" />
/**
 * Rescues the Yjs edits that are not stored yet when a page is hidden or closed (DM5 of SPEC.md). IndexedDB cannot
 * finish a write by then, so the edits go to `localStorage`, which is synchronous. Another provider of the same Yjs
 * document later stores them in the replica, and removes them from `localStorage`.
 */
import { AspenError } from "@aspenjs/runtime";
import { base64UrlToBytes, bytesToBase64Url } from "@aspenjs/runtime/internal";
import { PLATFORM_RANDOM } from "@aspenjs/store-kit/internal";

export interface RescuedEditsDeps {
  readonly storageName: string;
  /** The id of the document, and the key of the Yjs document in it. */
  readonly place: readonly [string, string];
  /** Returns the edits that are not durable yet, merged into one Yjs update. */
  readonly unsaved: () => Uint8Array | undefined;
  /** Applies and stores the edits that another page has left in `localStorage`. */
  readonly adopt: (update: Uint8Array) => void;
  readonly onError: (error: unknown) => void;
}

/** Removes the rescued edits of a deleted replica from `localStorage`. */
export function removeRescuedEdits(storageName: string): void {
  const storage = pageStorage();
  for (const name of Object.keys(storage ?? {})) if (name.startsWith(prefixOf(storageName))) storage?.removeItem(name);
}

/** Creates a `RescuedEdits`, or returns `undefined` in a worker and where the page may not use `localStorage`. */
export function rescueEdits(deps: RescuedEditsDeps): RescuedEdits | undefined {
  const storage = pageStorage();
  return storage && new RescuedEdits(storage, deps);
}

export class RescuedEdits {
  readonly #storage: Storage;
  readonly #deps: RescuedEditsDeps;
  readonly #prefix: string;
  /** The names of the `localStorage` items whose edits this provider has yet to store in the replica. */
  readonly #items = new Set<string>();
  /** The last `localStorage` item that this provider has written. */
  #own: { readonly name: string; readonly value: string } | undefined;
  readonly #listening = new AbortController();
  #isLeaving = false;
  #isWriteDue = false;

  constructor(storage: Storage, deps: RescuedEditsDeps) {
    this.#storage = storage;
    this.#deps = deps;
    this.#prefix = `${prefixOf(deps.storageName)}${JSON.stringify(deps.place)}/`;
  }

  start(): void {
    const { signal } = this.#listening;
    addEventListener("pagehide", () => this.#setLeaving(true), { signal });
    addEventListener("pageshow", () => this.#setLeaving(false), { signal });
    // A phone may end a hidden page without any further event.
    addEventListener("visibilitychange", () => this.#write(), { signal });
    addEventListener("storage", ({ key }) => this.#adopt(key ?? ""), { signal });
    for (const name of Object.keys(this.#storage)) this.#adopt(name);
  }

  /**
   * Rescues a new edit if the page is closing or hidden, since no further event may come. The application can still edit
   * then, for example in its own `pagehide` listener.
   */
  noteEdit(): void {
    if (this.#isLeaving) this.#write();
    else if (document.hidden && !this.#isWriteDue) {
      // The edits of one task share a write.
      this.#isWriteDue = true;
      queueMicrotask(() => {
        this.#isWriteDue = false;
        this.#write();
      });
    }
  }

  /** Removes the rescued items from `localStorage`. Call it when all edits are durable in the replica. */
  noteSaved(): void {
    for (const name of this.#items) this.#storage.removeItem(name);
    this.#items.clear();
    this.#own = undefined;
  }

  close(): void {
    this.#listening.abort();
    this.#write();
  }

  #setLeaving(isLeaving: boolean): void {
    this.#isLeaving = isLeaving;
    this.noteEdit();
  }

  #write(): void {
    const update = this.#deps.unsaved();
    if (update === undefined) return;
    // Each write uses a new item, because another tab may be removing the old one, and localStorage has no lock.
    const name = `${this.#prefix}${bytesToBase64Url(PLATFORM_RANDOM.bytes(16))}`;
    const value = bytesToBase64Url(update);
    if (value === this.#own?.value) return;
    try {
      this.#storage.setItem(name, value);
      this.#items.add(name);
      if (this.#own !== undefined) {
        this.#storage.removeItem(this.#own.name);
        this.#items.delete(this.#own.name);
      }
      this.#own = { name, value };
    } catch (cause) {
      const message = "some edits are not stored yet, and localStorage has no room for them. Keep the page open";
      this.#deps.onError(new AspenError("disk_full", message, { cause }));
    }
  }

  #adopt(name: string): void {
    const value = name.startsWith(this.#prefix) ? this.#storage.getItem(name) : null;
    const update = value === null ? undefined : base64UrlToBytes(value);
    if (update === undefined) return;
    this.#items.add(name);
    this.#deps.adopt(update);
  }
}

function prefixOf(storageName: string): string {
  return `aspen-edits/${JSON.stringify(storageName)}/`;
}

function pageStorage(): Storage | undefined {
  try {
    return "document" in globalThis ? localStorage : undefined;
  } catch {
    // Accessing `localStorage` throws if the browser's settings forbid it.
    return undefined;
  }
}
