import { defineTarget, throwing } from "@aspenjs/fuzz";
import { AspenError } from "@aspenjs/runtime";
import { decodeBlobTicket, encodeBlobTicket, type BlobTicket } from "../../src/transfer/blob-ticket.ts";

const hash = "0123456789abcdef".repeat(4);
const providers = [{ peerId: "12D3KooW", addresses: ["/ip4/127.0.0.1/tcp/1"] }];
const bytesOf = (text: string): Uint8Array => new Uint8Array(Buffer.from(text, "latin1"));

export const target = defineTarget<BlobTicket>({
  name: "blobs/ticket",
  decodes: "the ticket of a blob, as a user pastes it",
  covers: ["decodeBlobTicket"],
  frameBytesMax: 8_192,
  amplification: { times: 60, reason: "the text is decoded, and encoded again to compare it" },
  seeds: () => [
    bytesOf(encodeBlobTicket({ hash, format: "raw", providers: [] })),
    bytesOf(encodeBlobTicket({ hash, format: "sequence", providers })),
  ],
  decode: throwing((bytes) => decodeBlobTicket(Buffer.from(bytes).toString("latin1")), AspenError),
  encode: { form: "canonical", write: (ticket) => bytesOf(encodeBlobTicket(ticket)) },
  canaries: [
    {
      name: "several texts for one ticket",
      file: "packages/blobs/src/transfer/blob-ticket.ts",
      find: "if (encodeBlobTicket(ticket) !== text) throw",
      replace: "if (text === KIND) throw",
    },
  ],
});
