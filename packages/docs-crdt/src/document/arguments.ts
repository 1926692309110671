/** Argument checks for callers that have no type checker. Each error shows an example of a correct call. */
import { limits as apiLimits } from "@aspenjs/kv";
import { assertKnownOptions, wrongCall } from "@aspenjs/kv/internal";
import type { PeerAddress } from "@aspenjs/ports";
import { anArray, anObject, aText, isBytes } from "@aspenjs/runtime/internal";
import { assertKey, type EntryKind } from "../entries/entry.ts";
import { limits } from "../limits.ts";

const WRITE = 'document.write([{ kind: "put", key: "title", value: "Trees" }])';
const WRITE_EXAMPLES = new Map([
  ["put", 'document.put("todo", JSON.stringify(todo))'],
  ["blob", 'document.write([{ kind: "blob", key, hash, byteLength }])'],
  ["delete", 'document.delete("title")'],
  ["deletePrefix", 'document.deletePrefix("todos/")'],
]);

export function assertDocument(document: unknown, example: string): void {
  if ((document as { replica?: unknown } | undefined)?.replica !== undefined) return;
  throw wrongCall("this needs an open document, from await openDocument(…) or createMemoryDocument()", example);
}

export function assertText(name: string, value: unknown, example: string): void {
  if (typeof value !== "string") throw wrongCall(`${name} must be a string`, example);
  // UTF-8 would turn the surrogate into another character, and so name another key or store another value.
  if (!value.isWellFormed()) throw wrongCall(`${name} must not hold an unpaired surrogate`, example);
}

/** @param types the expected type of each option: the result of `typeof`, or `array` */
export function assertOptions(options: unknown, types: Readonly<Record<string, string>>, example: string): void {
  assertOptionNames(options, Object.keys(types), example);
  for (const [name, value] of Object.entries(options as object)) {
    const type = Array.isArray(value) ? "array" : typeof value;
    if (value !== undefined && (value === null || type !== types[name])) {
      throw wrongCall(`${name} must be of type ${types[name]}`, example);
    }
    if (typeof value === "string") assertText(name, value, example);
  }
}

export function assertOptionNames(options: unknown, names: readonly string[], example: string): void {
  if (Array.isArray(options) || ArrayBuffer.isView(options)) throw wrongCall("options must be an object", example);
  assertKnownOptions(options, names, example);
}

export function assertWrites(changes: unknown): void {
  if (!Array.isArray(changes)) throw wrongCall("the changes must be an array", WRITE);
  for (const change of changes) {
    const { kind, key, value } = (change ?? {}) as { kind: EntryKind; key: string; value: unknown };
    const example = WRITE_EXAMPLES.get(kind);
    if (example === undefined) throw wrongCall("the kind of a change is put, blob, delete or deletePrefix", WRITE);
    assertText("the key", key, example);
    assertKey(kind, key);
    if (kind === "blob") assertBlob(change as object, example);
    if (kind !== "put" || isBytes(value)) continue;
    if (typeof value !== "string") throw wrongCall("the value must be a string or a Uint8Array", example);
    assertText("the value", value, example);
  }
}

function assertBlob(
  { hash, byteLength }: { readonly hash?: unknown; readonly byteLength?: unknown },
  example: string,
): void {
  const size = Number.isSafeInteger(byteLength) ? Number(byteLength) : 0;
  const isHash = typeof hash === "string" && /^[0-9a-f]{64}$/.test(hash);
  if (isHash && size > limits.inlineBytesMax && size <= limits.blobBytesMax) return;
  throw wrongCall(`a blob has a hash of 64 hexadecimal digits, and more than ${limits.inlineBytesMax} bytes`, example);
}

/** The limits are those of `decodeDocumentTicket`, so that every ticket that is issued can be read. */
const TICKET_PEERS = anArray(
  anObject({
    peerId: aText({ bytesMax: apiLimits.peerIdBytesMax }),
    addresses: anArray(aText({ bytesMax: apiLimits.addressBytesMax }), { itemsMax: apiLimits.nodeAddressesMax }),
  }),
);

export function assertTicketOptions(options: unknown): void {
  const example = 'document.createTicket({ grants: [{ access: "read", prefix: "" }], peers: [{ peerId, addresses }] })';
  assertOptions(options, { grants: "array", peers: "array" }, example);
  const { grants = [], peers = [] } = options as {
    grants?: { access: string; expiresAtMs?: number }[];
    peers?: (PeerAddress | null)[];
  };
  for (const grant of grants) {
    assertOptions(grant, { access: "string", prefix: "string", expiresAtMs: "number" }, example);
    if (!Number.isInteger(grant.expiresAtMs ?? 0)) throw wrongCall("expiresAtMs must be an integer", example);
    if (!["read", "write"].includes(grant.access)) throw wrongCall('access is "read" or "write"', example);
  }
  if (!peers.every((peer) => typeof peer?.peerId === "string" && Array.isArray(peer.addresses))) {
    throw wrongCall("a peer has a peerId and addresses", example);
  }
  TICKET_PEERS(peers, "options.peers");
}
