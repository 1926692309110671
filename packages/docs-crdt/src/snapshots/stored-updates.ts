import { joinBytes } from "@aspenjs/runtime/internal";
import type { Entry } from "../entries/entry.ts";
import { segmentIn } from "./update-segment.ts";

export interface StoredUpdate {
  readonly update: Uint8Array;
  readonly entries: readonly Entry[];
}

/** Reassembles updates that span several entries, which may arrive in any order. */
export class StoredUpdates {
  /** The parts of incomplete updates, by the key of the update's first part and its number of parts. */
  readonly #parts = new Map<string, Map<number, { readonly entry: Entry; readonly bytes: Uint8Array }>>();

  /** Adds an entry, and returns the whole update if this was its last missing part. Other entries are ignored. */
  add(entry: Entry): StoredUpdate | undefined {
    const place = /^(.*\/)(\d+)$/s.exec(entry.key);
    const segment = segmentIn(entry);
    if (place === null || segment === undefined) return undefined;
    const { part, partCount, bytes } = segment;
    const name = `${place[1]}${Number(place[2]) - part}/${partCount}`;
    const parts = this.#parts.get(name)?.set(part, { entry, bytes }) ?? new Map([[part, { entry, bytes }]]);
    this.#parts.set(name, parts);
    if (parts.size < partCount) return undefined;
    this.#parts.delete(name);
    const sorted = [...parts].sort(([left], [right]) => left - right).map(([, each]) => each);
    return { update: joinBytes(sorted.map((each) => each.bytes)), entries: sorted.map((each) => each.entry) };
  }
}
