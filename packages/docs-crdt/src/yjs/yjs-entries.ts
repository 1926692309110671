/** Finds the entries of one Yjs document among those below its key: DM4 of SPEC.md. */
import { parseUpdateMeta } from "yjs";
import type { SharedDocument } from "../document/shared-document.ts";
import type { Entry } from "../entries/entry.ts";
import type { KeyId } from "../keys/key-id.ts";
import { placeOf } from "../snapshots/spans.ts";
import { StoredUpdates, type StoredUpdate } from "../snapshots/stored-updates.ts";

/** `NAME/SESSION/NUMBER`. The last two parts have no slash, so a key belongs to one name only. */
const ENTRY_KEY = /^(.*)\/\d+\/\d+$/s;
const DIGITS = "0123456789";

function nameOf(key: string): string | undefined {
  return ENTRY_KEY.exec(key)?.[1];
}

export class YjsEntries {
  readonly #document: SharedDocument;
  readonly #name: string;
  /** The name of this document, and of the nested documents to which its edits refer. */
  readonly #included: Set<string>;
  readonly #stored = new StoredUpdates();
  /** By author, the time of the newest entry that was read. */
  readonly #newestUs = new Map<KeyId, number>();
  /** For each Yjs client, the documents below and the clock up to which they have its edits. Read when first needed. */
  #clocksBelow: Map<number, Map<string, number>> | undefined;

  constructor(document: SharedDocument, name: string) {
    this.#document = document;
    this.#name = name;
    this.#included = new Set([name]);
  }

  /** All updates of the document that this copy has. */
  load(): readonly Uint8Array[] {
    return [...this.#included].flatMap((name) => this.#updatesOf(name));
  }

  /** The complete updates with their entries, without those of the documents below. */
  loadOwn(): readonly StoredUpdate[] {
    const stored = new StoredUpdates();
    return [...this.#entriesOf(this.#name)].flatMap((entry) => (placeOf(entry.key) && stored.add(entry)) ?? []);
  }

  /** @returns the update of the document that this entry completes */
  add(entry: Entry): Uint8Array | undefined {
    const name = nameOf(entry.key);
    if (name === undefined) return undefined;
    if (this.#included.has(name)) return this.#read(entry);
    if (this.#clocksBelow !== undefined) this.#noteBelow(entry, this.#clocksBelow);
    return undefined;
  }

  /**
   * Release 0.2.0 merged the documents below a key into the one at the key. Edits that were made there may refer to
   * them, and Yjs holds such edits back until it has what they refer to. These documents stay included.
   * @param missing for each Yjs client, a clock that edits wait for
   * @returns the updates of the documents that are included from now on
   */
  includeReferenced(missing: ReadonlyMap<number, number>): readonly Uint8Array[] {
    this.#clocksBelow ??= this.#readClocksBelow();
    for (const [client, clock] of missing) {
      for (const [name, endClock] of this.#clocksBelow.get(client) ?? []) {
        if (endClock <= clock || this.#included.has(name)) continue;
        this.#included.add(name);
        return this.#updatesOf(name);
      }
    }
    return [];
  }

  /** Whether this entry is a revocation that removes one that was read. */
  isUndoing({ key, content }: Entry): boolean {
    return content.kind === "revoke" && (this.#newestUs.get(key) ?? 0) > content.keepUntilUs;
  }

  #read(entry: Entry): Uint8Array | undefined {
    this.#newestUs.set(entry.author, Math.max(entry.timeUs, this.#newestUs.get(entry.author) ?? 0));
    return this.#stored.add(entry)?.update;
  }

  #updatesOf(name: string): readonly Uint8Array[] {
    return [...this.#entriesOf(name)].flatMap((entry) => this.#read(entry) ?? []);
  }

  *#entriesOf(name: string): Generator<Entry, void> {
    // A session begins with a digit, so most documents below are not even listed.
    for (const digit of DIGITS) {
      for (const entry of this.#list(`${name}/${digit}`)) if (nameOf(entry.key) === name) yield entry;
    }
  }

  #readClocksBelow(): Map<number, Map<string, number>> {
    const clocks = new Map<number, Map<string, number>>();
    for (const entry of this.#list(`${this.#name}/`)) this.#noteBelow(entry, clocks);
    return clocks;
  }

  #noteBelow(entry: Entry, clocks: Map<number, Map<string, number>>): void {
    const name = nameOf(entry.key);
    if (name === undefined || !name.startsWith(`${this.#name}/`)) return;
    const update = this.#stored.add(entry)?.update;
    for (const [client, endClock] of update === undefined ? [] : endClocksOf(update)) {
      const names = clocks.get(client) ?? new Map<string, number>();
      clocks.set(client, names.set(name, Math.max(endClock, names.get(name) ?? 0)));
    }
  }

  *#list(prefix: string): Generator<Entry, void> {
    for (let page = this.#document.list({ prefix }); ;) {
      yield* page;
      const last = page.at(-1);
      if (last === undefined) return;
      page = this.#document.list({ prefix, after: last.key });
    }
  }
}

function endClocksOf(update: Uint8Array): ReadonlyMap<number, number> {
  try {
    return parseUpdateMeta(update).to;
  } catch {
    // The update belongs to another Yjs document, whose provider reports it.
    return new Map();
  }
}
