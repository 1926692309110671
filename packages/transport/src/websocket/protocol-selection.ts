import { equalBytes, joinBytes, textToBytes } from "@aspenjs/runtime/internal";
import type { ByteReader } from "./byte-reader.ts";

/** The dialling side of multistream-select for one protocol. A peer that agrees repeats the proposal byte for byte. */
export class ProtocolSelection {
  readonly proposal: Uint8Array;
  #missing: Uint8Array;

  /** @param protocol shorter than 127 bytes, so that its length is one byte */
  constructor(protocol: string) {
    const lines = ["/multistream/1.0.0\n", `${protocol}\n`].map((line) => textToBytes(line));
    this.proposal = joinBytes(lines.flatMap((line) => [Uint8Array.of(line.byteLength), line]));
    this.#missing = this.proposal;
  }

  get isAgreed(): boolean {
    return this.#missing.byteLength === 0;
  }

  /**
   * Consumes what has arrived of the peer's answer, and no bytes after it. Returns `false` if the answer differs from
   * the proposal.
   */
  read(reader: ByteReader): boolean {
    if (this.isAgreed) return true;
    const bytes = reader.readAtMost(this.#missing.byteLength);
    if (!equalBytes(bytes, this.#missing.subarray(0, bytes.byteLength))) return false;
    this.#missing = this.#missing.subarray(bytes.byteLength);
    return true;
  }
}
