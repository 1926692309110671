import { defineTarget, throwing } from "@aspenjs/fuzz";
import { AspenError } from "@aspenjs/runtime";
import { decodeMembership, encodeMembership, type Membership } from "../../src/document/membership.ts";
import { limits } from "../../src/limits.ts";
import { authorKey, documentKey, sampleGrant } from "../sample-documents.ts";

const membership = { document: documentKey.id, owner: undefined, author: authorKey, grants: [sampleGrant] };

export const target = defineTarget<Membership>({
  name: "docs-crdt/membership",
  decodes: "the keys and grants of a copy, on disk",
  covers: ["decodeMembership"],
  frameBytesMax: limits.ticketBytesMax,
  seeds: () => [encodeMembership(membership), encodeMembership({ ...membership, owner: documentKey })],
  decode: throwing(decodeMembership, AspenError),
  encode: { form: "canonical", write: encodeMembership },
  canaries: [
    {
      name: "damage that is not reported as such",
      file: "packages/docs-crdt/src/document/membership.ts",
      find: "if (!(error instanceof DecodeError)) throw",
      replace: "if (error instanceof DecodeError) throw",
    },
  ],
});
