import { defineTarget, throwing } from "@aspenjs/fuzz";
import { DecodeError } from "@aspenjs/codec";
import * as fc from "fast-check";
import { protocolLimits } from "../../src/index.ts";
import { decodeRevocations, encodeRevocations, type Revocation } from "../../src/tickets/revocation-list.ts";

const revocations = fc
  .uniqueArray(
    fc.record(
      {
        ticketId: fc.uint8Array({ minLength: 16, maxLength: 16 }).map((id) => Buffer.from(id).toString("hex")),
        expiresAtMs: fc.option(fc.maxSafeNat(), { nil: undefined }),
      },
      { noNullPrototype: true },
    ),
    { maxLength: 4, selector: ({ ticketId }) => ticketId },
  )
  .map((list): readonly Revocation[] => list.toSorted((left, right) => (left.ticketId < right.ticketId ? -1 : 1)));

export const target = defineTarget<readonly Revocation[]>({
  name: "protocol/revocation-list",
  decodes: "the list of revoked tickets, as the replicated state keeps it",
  covers: ["decodeRevocations"],
  frameBytesMax: protocolLimits.revocationListBytesMax,
  seeds: () =>
    [[], ["00", "ff"], ["11"]].map((bytes) =>
      encodeRevocations(
        bytes.map((byte, position) => ({ ticketId: byte.repeat(16), expiresAtMs: position || undefined })),
      ),
    ),
  values: revocations,
  decode: throwing(decodeRevocations, DecodeError),
  encode: { form: "canonical", write: encodeRevocations },
  canaries: [
    {
      name: "revocations in any order",
      file: "packages/protocol/src/tickets/revocation-list.ts",
      find: 'if (!isInOrder(revocations)) throw new DecodeError("revocations are out of order");',
      replace: "",
    },
    {
      name: "ids without expiries",
      file: "packages/protocol/src/tickets/revocation-list.ts",
      find: "if (ids.length !== expiries.length * idLength)",
      replace: "if (ids.length < expiries.length * idLength)",
    },
  ],
});
