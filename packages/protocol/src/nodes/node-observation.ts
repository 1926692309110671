/** A node's observation of its peers as a row: whether they respond, their clocks, and how they reach the node. */
import { limits, type NodeObservation, type PeerObservation } from "@aspenjs/kv";
import { CLOCK_STANDINGS, PEER_CONTACTS } from "@aspenjs/kv/internal";
import { DURATION, SIGNED_DURATION } from "../fields/duration.ts";
import {
  enumeration,
  fields,
  ID,
  list,
  nested,
  NUMBER,
  optional,
  record,
  text,
  type Field,
} from "../operations/field.ts";

const CONTACT = enumeration(PEER_CONTACTS);

const CLOCK = record({
  offsetMs: SIGNED_DURATION,
  roundTripMs: DURATION,
  exchanges: NUMBER,
  standing: enumeration(CLOCK_STANDINGS),
});

const REACH = record({
  nodeId: ID,
  ageMs: DURATION,
  addresses: list(limits.nodeAddressesMax, record({ address: text(limits.addressBytesMax), contact: CONTACT })),
});

const PEER_CELLS = fields({ nodeId: ID, contact: CONTACT, contactAgeMs: DURATION, clock: optional(CLOCK) });

/** The row of a connected peer ends with the kind of its link. */
const PEER = nested<PeerObservation>(
  (seen) => [...PEER_CELLS.cells(seen), ...(seen.link ? [seen.link] : [])],
  (row) => {
    const seen = PEER_CELLS.read(row, "peer");
    const link = row.remaining > 0 && { link: row.word("link", ["direct", "relayed"]) };
    row.end();
    return { ...seen, ...link };
  },
);

export const NODE_OBSERVATION: Field<NodeObservation> = record({
  nodeId: ID,
  diskAvailableBytes: optional(NUMBER),
  peers: list(limits.peersMax, PEER),
  reach: optional(REACH),
});
