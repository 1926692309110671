import { crc32 } from "node:zlib";
import { limits } from "../limits.ts";
import type { Outcome, Remembered, Snapshot } from "../wire/snapshot.ts";

/** The outcomes of the newest commands that have an id. Every node forgets the same ones at the same log entry. */
export class IdTable {
  readonly #ids = new Map<string, Remembered>();
  /**
   * The iterator that yields the oldest entry. It is reused for all evictions, because a new one would have to skip the
   * deleted entries each time.
   */
  #oldest: MapIterator<[string, Remembered]> | undefined;
  #characters = 0;

  constructor(entries: Snapshot["ids"]) {
    for (const [id, remembered] of entries) this.#add(id, remembered);
  }

  entries(): Snapshot["ids"] {
    return [...this.#ids];
  }

  once(id: string, command: string, apply: () => Outcome): Outcome {
    const checksum = crc32(command);
    const first = this.#ids.get(id);
    if (first !== undefined) return first.checksum === checksum ? first.outcome : { kind: "conflict", text: "" };
    const outcome = apply();
    this.#add(id, { checksum, outcome: { kind: outcome.kind, text: outcome.text } });
    return outcome;
  }

  #add(id: string, remembered: Remembered): void {
    this.#ids.set(id, remembered);
    this.#characters += id.length + remembered.outcome.text.length;
    while (this.#ids.size > limits.idsMax || this.#characters > limits.idCharactersMax) {
      const oldest = (this.#oldest ??= this.#ids.entries()).next();
      if (oldest.done === true) return;
      const [oldId, { outcome }] = oldest.value;
      this.#ids.delete(oldId);
      this.#characters -= oldId.length + outcome.text.length;
    }
  }
}
