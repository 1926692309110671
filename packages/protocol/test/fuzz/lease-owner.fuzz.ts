import { defineTarget, throwing } from "@aspenjs/fuzz";
import { DecodeError } from "@aspenjs/codec";
import * as fc from "fast-check";
import { protocolLimits } from "../../src/index.ts";
import { decodeLeaseOwner, encodeLeaseOwner } from "../../src/tickets/lease-owner.ts";

export const target = defineTarget<readonly string[]>({
  name: "protocol/lease-owner",
  decodes: "the owner of a lease, as the replicated state keeps it",
  covers: ["decodeLeaseOwner"],
  frameBytesMax: protocolLimits.ticketBytesMax,
  seeds: () => [["a/"], ["", "b"]].map(encodeLeaseOwner),
  values: fc.array(fc.string({ unit: "grapheme", maxLength: 20 }), { minLength: 1, maxLength: 4 }),
  decode: throwing(decodeLeaseOwner, DecodeError),
  encode: { form: "canonical", write: encodeLeaseOwner },
  canaries: [
    {
      name: "an owner without key prefixes",
      file: "packages/protocol/src/tickets/lease-owner.ts",
      find: 'if (keyPrefixes.length === 0) throw new DecodeError("the owner of a lease has key prefixes");',
      replace: "",
    },
  ],
});
