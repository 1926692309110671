import { AspenError } from "@aspenjs/api";
import type { ImportRecord, RecordPlace, ValuePart } from "./source/import-record.ts";

/** The content of a large value, from consecutive lines of an import. */
export class LargeValueLines {
  readonly #first: ValuePart;
  readonly #records: AsyncIterator<ImportRecord>;
  #lastPlace: RecordPlace;
  #problem: { readonly line: number; readonly reason: string } | undefined;

  constructor(first: ValuePart, place: RecordPlace, records: AsyncIterator<ImportRecord>) {
    this.#first = first;
    this.#lastPlace = place;
    this.#records = records;
  }

  get lastPlace(): RecordPlace {
    return this.#lastPlace;
  }

  /** Why the content ended early. */
  get problem(): { readonly line: number; readonly reason: string } | undefined {
    return this.#problem;
  }

  /** @throws AspenError `invalid_request` for a wrong line, so that nothing is stored */
  async *content(): AsyncGenerator<Uint8Array, undefined> {
    const { key, byteLength } = this.#first;
    if (this.#first.offset !== 0) throw this.#refuse("the parts of this value before it are missing");
    yield this.#first.value;
    for (let offset = this.#first.value.byteLength; offset < byteLength;) {
      const next = await this.#records.next();
      if (next.done === true) throw this.#refuse("the rest of this value is missing");
      this.#lastPlace = next.value;
      const { outcome: record } = next.value;
      if (record.kind === "empty") continue;
      if (record.kind === "bad") throw this.#refuse(record.reason);
      const isNext =
        record.kind === "part" &&
        record.part.key === key &&
        record.part.byteLength === byteLength &&
        record.part.offset === offset;
      if (!isNext) throw this.#refuse("the next part of the value before it is missing");
      yield record.part.value;
      offset += record.part.value.byteLength;
    }
  }

  #refuse(reason: string): AspenError {
    this.#problem = { line: this.#lastPlace.line, reason };
    return new AspenError("invalid_request", reason);
  }
}
