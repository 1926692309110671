import { DecodeError } from "@aspenjs/codec";
import { defineTarget, throwing } from "@aspenjs/fuzz";
import {
  decodeAnnouncement,
  encodeAnnouncement,
  signAnnouncement,
  type Announcement,
} from "../../src/announcements/announcement.ts";
import { assertRecord, recordKeyOf } from "../../src/libp2p/announcement-record.ts";
import { limits } from "../../src/limits.ts";
import { sampleKey } from "../sample-keys.ts";

const [AUTHOR, OTHER_AUTHOR] = [sampleKey(1), sampleKey(2)];
const CLUSTER = "c1";
const statement = { sequence: 6, expiresAtWallMs: 7, addresses: ["/ip4/10.0.0.1/tcp/7600"] };

/** Validates a record for the key of one author. */
function readRecord(bytes: Uint8Array): Announcement {
  assertRecord(recordKeyOf(AUTHOR.peerId), bytes, CLUSTER);
  return decodeAnnouncement(bytes);
}

export const target = defineTarget<Announcement>({
  name: "discovery/announcement-record",
  decodes: "records that other nodes store in the DHT",
  covers: ["assertRecord"],
  frameBytesMax: limits.announcementBytesMax,
  seeds: () => [
    signAnnouncement(statement, AUTHOR, CLUSTER),
    signAnnouncement(statement, OTHER_AUTHOR, CLUSTER),
    signAnnouncement(statement, AUTHOR, "c2"),
  ],
  decode: throwing(readRecord, DecodeError),
  encode: { form: "canonical", write: encodeAnnouncement },
  check: ({ peerId, sequence, expiresAtWallMs, addresses, signature }) => {
    if (peerId !== AUTHOR.peerId) throw new Error("a record with the key of another author");
    // Ed25519 signatures are deterministic, so only the author's own signature is equal.
    const own = decodeAnnouncement(signAnnouncement({ sequence, expiresAtWallMs, addresses }, AUTHOR, CLUSTER));
    if (Buffer.compare(own.signature, signature) !== 0) throw new Error("a record that its author did not sign");
  },
  canaries: [
    {
      name: "records with any key",
      file: "packages/discovery/src/libp2p/announcement-record.ts",
      find: "if (Buffer.compare(key, recordKeyOf(announcement.peerId)) !== 0) {",
      replace: "if (key.byteLength === 0) {",
    },
    {
      name: "records without a valid signature",
      file: "packages/discovery/src/libp2p/announcement-record.ts",
      find: "if (!isAuthentic(announcement, clusterId))",
      replace: "if (clusterId.length === 0)",
    },
  ],
});
