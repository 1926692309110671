/// <reference lib="dom" />
/**
 * Keeps the edits that a page has not stored when it closes: DM5 of SPEC.md. IndexedDB cannot finish a write by then, so
 * they go to `localStorage`, which is synchronous. Another provider of the same key stores and removes them.
 */
import { AspenError } from "@aspenjs/api";
import { PLATFORM_RANDOM } from "@aspenjs/api/internal";
import { base64UrlToBytes, bytesToBase64Url } from "@aspenjs/runtime/internal";

export interface RescuedEditsDeps {
  readonly storageName: string;
  /** The id of the document, and the key of the Yjs document in it. */
  readonly place: readonly [string, string];
  /** The edits that are not durable yet, as one update. */
  readonly unsaved: () => Uint8Array | undefined;
  /** Takes the edits of a page that has closed. */
  readonly adopt: (update: Uint8Array) => void;
  readonly onError: (error: unknown) => void;
}

/** Removes the edits of a copy that is deleted. */
export function removeRescuedEdits(storageName: string): void {
  const storage = pageStorage();
  for (const name of Object.keys(storage ?? {})) if (name.startsWith(prefixOf(storageName))) storage?.removeItem(name);
}

/** `undefined` in a worker, and where the page may not use `localStorage`. */
export function rescueEdits(deps: RescuedEditsDeps): RescuedEdits | undefined {
  const storage = pageStorage();
  return storage && new RescuedEdits(storage, deps);
}

export class RescuedEdits {
  readonly #storage: Storage;
  readonly #deps: RescuedEditsDeps;
  readonly #prefix: string;
  /** The items whose edits this provider has yet to store. */
  readonly #items = new Set<string>();
  /** The last item that this provider has written. */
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

  /** The program may edit in a listener of its own for `pagehide`, or while the page is hidden. */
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

  /** Call it when all edits are durable. */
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
    // An item never changes, because another tab may be removing it, and localStorage has no lock.
    const [name, value] = [`${this.#prefix}${bytesToBase64Url(PLATFORM_RANDOM.bytes(16))}`, bytesToBase64Url(update)];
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
    // The browser's settings forbid it.
    return undefined;
  }
}
