/** A node's observation of its peers as a row: whether they answer, their clocks, and how they reach the node. */
import {
  CLOCK_STANDINGS,
  limits,
  PEER_CONTACTS,
  type NodeObservation,
  type OwnReach,
  type PeerClock,
  type PeerObservation,
} from "@aspenjs/api";
import type { Row, RowReader } from "@aspenjs/codec";
import { signedDurationCell, durationCell, readSignedDurationMs, readDurationMs } from "../fields/duration.ts";
import { enumCell, readEnum } from "../fields/scalars.ts";

export function nodeObservationRow(
  { nodeId, diskAvailableBytes, peers, reach }: NodeObservation,
  withLinks = false,
): Row {
  return [
    nodeId,
    diskAvailableBytes ?? null,
    peers.map((peer) => peerRow(peer, withLinks)),
    reach === undefined ? null : reachRow(reach),
  ];
}

/** Reads the row to its end. @throws DecodeError */
export function readNodeObservation(row: RowReader, withLinks = false): NodeObservation {
  const observation = {
    nodeId: row.integer("nodeId", 1),
    diskAvailableBytes: row.optional((cells) => cells.integer("diskAvailableBytes")),
    peers: row.list("peers", limits.peersMax, (items) => readPeer(items.row("peer"), withLinks)),
    reach: row.optional((cells) => readReach(cells.row("reach"))),
  };
  row.end();
  return observation;
}

function peerRow({ nodeId, contact, contactAgeMs, clock, link }: PeerObservation, withLink: boolean): Row {
  return [
    nodeId,
    enumCell(PEER_CONTACTS, contact),
    durationCell(contactAgeMs),
    clock === undefined ? null : clockRow(clock),
    ...(withLink && link ? [link] : []),
  ];
}

function readPeer(row: RowReader, withLink: boolean): PeerObservation {
  const peer = {
    nodeId: row.integer("nodeId", 1),
    contact: readEnum(row, "contact", PEER_CONTACTS),
    contactAgeMs: readDurationMs(row, "contactAge"),
    clock: row.optional((cells) => readClock(cells.row("clock"))),
    ...(withLink && row.remaining > 0 && { link: row.word("link", ["direct", "relayed"]) }),
  };
  row.end();
  return peer;
}

function reachRow({ nodeId, ageMs, addresses }: OwnReach): Row {
  const tried = addresses.map(({ address, contact }) => [address, enumCell(PEER_CONTACTS, contact)]);
  return [nodeId, durationCell(ageMs), tried];
}

function readReach(row: RowReader): OwnReach {
  const reach = {
    nodeId: row.integer("nodeId", 1),
    ageMs: readDurationMs(row, "age"),
    addresses: row.list("addresses", limits.nodeAddressesMax, (items) => readTriedAddress(items.row("address"))),
  };
  row.end();
  return reach;
}

function readTriedAddress(row: RowReader): OwnReach["addresses"][number] {
  const tried = {
    address: row.text("address", limits.addressBytesMax),
    contact: readEnum(row, "contact", PEER_CONTACTS),
  };
  row.end();
  return tried;
}

function clockRow({ offsetMs, roundTripMs, exchanges, standing }: PeerClock): Row {
  return [signedDurationCell(offsetMs), durationCell(roundTripMs), exchanges, enumCell(CLOCK_STANDINGS, standing)];
}

function readClock(row: RowReader): PeerClock {
  const clock = {
    offsetMs: readSignedDurationMs(row, "offset"),
    roundTripMs: readDurationMs(row, "roundTrip"),
    exchanges: row.integer("exchanges"),
    standing: readEnum(row, "standing", CLOCK_STANDINGS),
  };
  row.end();
  return clock;
}
