import { AspenError } from "@aspenjs/runtime";
import { GROUP_BYTES, type Blake3 } from "../blake3/blake3.ts";
import type { BlobHash } from "../hash/blob-hash.ts";
import { resolveRange, type ByteRange, type RequestedRange } from "../hash/byte-ranges.ts";
import { limits } from "../limits.ts";
import type { OpenContent } from "../ports/content-files.ts";
import type { GroupRanges } from "../tree/group-ranges.ts";
import { readVerified } from "./verified-read.ts";

/** An open blob, which can be read at any position until it is closed, even after it was deleted. */
export class BlobReader {
  readonly hash: BlobHash;
  readonly #blake3: Blake3;
  readonly #content: OpenContent;
  readonly #present: GroupRanges | undefined;

  /** @param present for a partial blob, the groups (16 KiB blocks) that can be read @internal */
  constructor(blake3: Blake3, hash: BlobHash, content: OpenContent, present?: GroupRanges) {
    this.#present = present;
    this.#blake3 = blake3;
    this.hash = hash;
    this.#content = content;
  }

  get byteLength(): number {
    return this.#content.byteLength;
  }

  /** Reads and verifies one byte range of at most `limits.readBytesMax`, by default the whole blob. */
  async read(range: RequestedRange = {}): Promise<Uint8Array> {
    const resolved = this.#resolve(range);
    const byteLength = resolved.end - resolved.start;
    if (byteLength > limits.readBytesMax) {
      throw new AspenError("value_too_large", `${byteLength} bytes are more than one read returns. Use a stream`, {
        details: { byteLength, readBytesMax: limits.readBytesMax },
      });
    }
    const bytes = new Uint8Array(byteLength);
    let offset = 0;
    for await (const piece of readVerified(this.#blake3, this.hash, this.#content, resolved)) {
      bytes.set(piece, offset);
      offset += piece.byteLength;
    }
    return bytes;
  }

  /** Yields the verified bytes of one range, piece by piece. */
  stream(range: RequestedRange = {}): AsyncGenerator<Uint8Array, undefined> {
    return readVerified(this.#blake3, this.hash, this.#content, this.#resolve(range));
  }

  #resolve(range: RequestedRange): ByteRange {
    const { start, end } = resolveRange(range, this.byteLength);
    const groups = { start: Math.floor(start / GROUP_BYTES), end: Math.ceil(end / GROUP_BYTES) };
    if (start < end && this.#present?.covers(groups) === false) {
      throw new AspenError(
        "not_found",
        `blob ${this.hash} is not complete, and lacks some of the bytes ${start} to ${end}`,
      );
    }
    return { start, end };
  }

  close(): Promise<void> {
    return this.#content.close();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.close();
  }
}
