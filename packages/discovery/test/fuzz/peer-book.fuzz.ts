import { DecodeError, decodeRow, encodeRow, type Cell } from "@aspenjs/codec";
import { defineTarget, throwing } from "@aspenjs/fuzz";
import { limits } from "../../src/limits.ts";
import { decodePeerBook, encodePeerBook } from "../../src/peer-book/peer-book-record.ts";
import type { PeerBookContents } from "../../src/peer-book/peer-book.ts";
import { sampleKey } from "../sample-keys.ts";

const AUTHOR = sampleKey(1);
const CONTENTS: PeerBookContents = {
  announcements: [new Uint8Array([1, 2, 3]), new Uint8Array(0)],
  proven: [
    { peerId: "12D3KooWA", addresses: ["/ip4/10.0.0.1/tcp/7600", "/a"] },
    { peerId: "b", addresses: [] },
  ],
};

/** Signs mutated bytes again if they are still a row. Otherwise most mutations would be refused by their signature. */
function signedAgain(bytes: Uint8Array): Uint8Array {
  try {
    const row = decodeRow(bytes, limits.bookBytesMax);
    const cells: Cell[] = [];
    while (row.remaining > 1) cells.push(row.any("cell") as Cell);
    return encodeRow([...cells, AUTHOR.sign(encodeRow(["aspen/peer-book", ...cells]))]);
  } catch {
    // Not a row, so it cannot be signed.
    return bytes;
  }
}

export const target = defineTarget<PeerBookContents>({
  name: "discovery/peer-book",
  decodes: "the saved peer book of a node",
  covers: ["decodePeerBook"],
  frameBytesMax: limits.bookBytesMax,
  seeds: () => [encodePeerBook(CONTENTS, AUTHOR), encodePeerBook({ announcements: [], proven: [] }, AUTHOR)],
  decode: throwing((bytes) => decodePeerBook(bytes, AUTHOR), DecodeError),
  encode: { form: "canonical", write: (contents) => encodePeerBook(contents, AUTHOR) },
  check: ({ proven }) => {
    if (proven.some(({ peerId }) => !/^\w+$/.test(peerId))) throw new Error("a peer id of anything");
  },
  repair: signedAgain,
  canaries: [
    {
      name: "a signature that is not checked",
      file: "packages/discovery/src/peer-book/peer-book-record.ts",
      find: "if (!verifierOf(key.publicKey)(statement, signature)) throw",
      replace: "if (signature.byteLength === 0) throw",
    },
    {
      name: "a peer id of anything",
      file: "packages/discovery/src/peer-book/peer-book-record.ts",
      find: 'if (!isPeerId(peerId)) throw new DecodeError("peer book: not a peer id");',
      replace: "",
    },
  ],
});
