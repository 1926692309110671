import { tryDecode } from "@aspenjs/codec/internal";
import { joinBytes } from "@aspenjs/runtime/internal";
import type { Entry } from "../entries/entry.ts";
import { decodeSegment } from "./update-segment.ts";

/** Reassembles updates that span several entries, which may arrive in any order. */
export class StoredUpdates {
  /** The parts received so far, by the key of the first one. */
  readonly #parts = new Map<string, Map<number, Uint8Array>>();

  /** @returns the update that this entry completes. Entries without an update are ignored */
  add({ key, content }: Entry): Uint8Array | undefined {
    if (content.kind !== "put") return undefined;
    const place = /^(.*\/)(\d+)$/s.exec(key);
    const segment = tryDecode(decodeSegment, content.value);
    if (place === null || segment === undefined) return undefined;
    const { part, partCount, bytes } = segment;
    if (partCount === 1) return bytes;
    const name = `${place[1]}${Number(place[2]) - part}`;
    const parts = this.#parts.get(name) ?? new Map<number, Uint8Array>();
    this.#parts.set(name, parts.set(part, bytes));
    if (parts.size < partCount) return undefined;
    this.#parts.delete(name);
    return joinBytes(Array.from({ length: partCount }, (_, index) => parts.get(index) ?? new Uint8Array(0)));
  }
}
