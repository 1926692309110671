/**
 * Queries and advertisements of multicast DNS (RFC 6762). Each cluster is one service (RFC 6763), whose name is a hash
 * of the cluster id.
 */
import { createHash } from "node:crypto";
import type { PeerAddress } from "@aspenjs/ports";
import { decode, encode, type Answer, type DecodedPacket } from "dns-packet";
import { limits } from "../limits.ts";
import { formatDnsaddr, parseDnsaddr } from "../peer-address.ts";

/** The longest message of multicast DNS without the headers of IP and UDP (RFC 6762, section 17). */
const MESSAGE_BYTES_MAX = 8_972;
const RECORDS_MAX = 32;
const HEADER_BYTES = 12;
/** Offsets of the numbers of questions, answers, authorities and additional records in the header. */
const COUNT_OFFSETS = [4, 6, 8, 10] as const;
const AUTHORITATIVE_ANSWER = 1 << 10;
const MS_PER_SECOND = 1_000;
/** Prefix and digits make 15 characters, the most that a service name may have (RFC 6335, section 5.1). */
const TAG_PREFIX = "aspen";
const TAG_DIGITS = 10;

export interface Advertisement extends PeerAddress {
  readonly validMs: number;
}

export type MdnsMessage =
  | { readonly kind: "query" }
  | { readonly kind: "advertisement"; readonly advertisement: Advertisement };

/** The service name of a cluster. It does not reveal the cluster id. */
export function serviceNameOf(clusterId: string): string {
  const digest = createHash("sha256").update("aspen/mdns/1").update("\0").update(clusterId).digest("hex");
  return `_${TAG_PREFIX}${digest.slice(0, TAG_DIGITS)}._udp.local`;
}

export function encodeQuery(service: string): Uint8Array {
  return encode({ type: "query", questions: [{ type: "PTR", name: service }] });
}

export function encodeAdvertisement(service: string, { peerId, addresses, validMs }: Advertisement): Uint8Array {
  const instance = `${peerId}.${service}`;
  const ttl = Math.round(validMs / MS_PER_SECOND);
  return encode({
    type: "response",
    flags: AUTHORITATIVE_ANSWER,
    answers: [
      { type: "PTR", name: service, ttl, data: instance },
      { type: "TXT", name: instance, ttl, data: addresses.map((address) => formatDnsaddr(address, peerId)) },
    ],
  });
}

/** Decodes a query or an advertisement of this service. Returns `undefined` for any other or malformed message. */
export function decodeMdnsMessage(bytes: Uint8Array, service: string): MdnsMessage | undefined {
  const buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  if (!isWorthDecoding(buffer, service)) return undefined;
  const packet = readPacket(buffer);
  if (packet === undefined) return undefined;
  if (packet.type === "query") {
    const isAsked = (packet.questions ?? []).some(({ name, type }) => name === service && type === "PTR");
    return isAsked ? { kind: "query" } : undefined;
  }
  const advertisement = advertisementOf(packet.answers ?? [], service);
  return advertisement === undefined ? undefined : { kind: "advertisement", advertisement };
}

/** Filters messages cheaply before decoding, because the library allocates as many records as the header claims. */
function isWorthDecoding(buffer: Buffer, service: string): boolean {
  if (buffer.byteLength < HEADER_BYTES || buffer.byteLength > MESSAGE_BYTES_MAX) return false;
  const records = COUNT_OFFSETS.reduce((sum, offset) => sum + buffer.readUInt16BE(offset), 0);
  return records <= RECORDS_MAX && buffer.includes(service.slice(0, service.indexOf(".")));
}

function readPacket(buffer: Buffer): DecodedPacket | undefined {
  try {
    return decode(buffer);
  } catch {
    // The library has no error type for malformed messages, so every error means one.
    return undefined;
  }
}

function advertisementOf(answers: readonly Answer[], service: string): Advertisement | undefined {
  for (const answer of answers) {
    if (answer.type !== "TXT" || !answer.name.endsWith(`.${service}`)) continue;
    const peerId = answer.name.slice(0, -service.length - 1);
    const texts = [answer.data].flat().map(String);
    const addresses = texts.flatMap((text) => {
      const parsed = parseDnsaddr(text);
      return parsed?.peerId === peerId ? [parsed.address] : [];
    });
    const validMs = (answer.ttl ?? 0) * MS_PER_SECOND;
    if (addresses.length > 0) return { peerId, addresses: addresses.slice(0, limits.addressesMax), validMs };
  }
  return undefined;
}
