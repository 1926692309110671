import { AspenError } from "@aspenjs/runtime";
import type { ImportRecord, RecordPlace, ValuePart } from "./source/import-record.ts";

/** Reassembles a large value from the consecutive lines that hold its parts in an export. */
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

  /** The line and the reason for which `content` has failed, if it has. */
  get problem(): { readonly line: number; readonly reason: string } | undefined {
    return this.#problem;
  }

  /**
   * Yields the parts of the value in order.
   * @throws AspenError `invalid_request` if a part is invalid or missing, so that the upload fails and stores nothing
   */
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
        record.part.isDirectory === this.#first.isDirectory &&
        record.part.expiresAt === this.#first.expiresAt &&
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
