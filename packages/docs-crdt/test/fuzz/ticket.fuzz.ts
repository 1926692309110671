import { defineTarget, throwing } from "@aspenjs/fuzz";
import { AspenError } from "@aspenjs/runtime";
import { decodeDocumentTicket, encodeDocumentTicket, type DocumentTicket } from "../../src/tickets/document-ticket.ts";
import { authorKey, documentKey, sampleGrant } from "../sample-documents.ts";

const ticket = { document: documentKey.id, author: authorKey, grants: [sampleGrant], peers: [] };
const peers = [{ peerId: "12D3KooW", addresses: ["/ip4/127.0.0.1/tcp/1"] }];
const bytesOf = (text: string): Uint8Array => new Uint8Array(Buffer.from(text, "latin1"));

export const target = defineTarget<DocumentTicket>({
  name: "docs-crdt/ticket",
  decodes: "the ticket of a document, as a user pastes it",
  covers: ["readPeers", "decodeDocumentTicket"],
  frameBytesMax: 8_192,
  amplification: { times: 60, reason: "the text is decoded, and encoded again to compare it" },
  seeds: () => [bytesOf(encodeDocumentTicket(ticket)), bytesOf(encodeDocumentTicket({ ...ticket, peers }))],
  decode: throwing((bytes) => decodeDocumentTicket(Buffer.from(bytes).toString("latin1")), AspenError),
  encode: { form: "canonical", write: (value) => bytesOf(encodeDocumentTicket(value)) },
  canaries: [
    {
      name: "several texts for one ticket",
      file: "packages/docs-crdt/src/tickets/document-ticket.ts",
      find: "base64UrlToBytes(text.slice(KIND.length));",
      replace: 'Buffer.from(text.slice(KIND.length), "base64url");',
    },
  ],
});
