import { DecodeError } from "@aspenjs/codec";
import { defineTarget, throwing } from "@aspenjs/fuzz";
import { limits } from "@aspenjs/kv";
import * as fc from "fast-check";
import {
  decodeDocumentIssuers,
  encodeDocumentIssuers,
  type DocumentIssuer,
} from "../../src/tickets/document-issuers.ts";
import { keyId } from "../values/document-values.ts";

const issuer = fc
  .tuple(keyId, keyId, fc.option(fc.maxSafeNat(), { nil: undefined }))
  .map(([author, id, expiresAtMs]) => ({ author, issuerId: id.slice(0, 32), expiresAtMs }));

export const target = defineTarget<readonly DocumentIssuer[]>({
  name: "protocol/document-issuers",
  decodes: "who has issued the tickets of a document, in the replicated state",
  covers: ["decodeDocumentIssuers"],
  frameBytesMax: limits.valueBytesMax,
  seeds: () => [encodeDocumentIssuers([{ author: "ab".repeat(32), issuerId: "cd".repeat(16), expiresAtMs: 1 }])],
  values: fc.array(issuer, { maxLength: 3 }),
  decode: throwing(decodeDocumentIssuers, DecodeError),
  encode: { form: "canonical", write: encodeDocumentIssuers },
  canaries: [
    {
      name: "cells after the issuers",
      file: "packages/protocol/src/tickets/document-issuers.ts",
      find: "  row.end();\n",
      replace: "",
    },
  ],
});
