/** Argument checks for callers that have no type checker. Each error shows an example of a correct call. */
import { limits as apiLimits } from "@aspenjs/kv";
import { assertKnownOptions, wrongCall } from "@aspenjs/kv/internal";
import type { PeerAddress } from "@aspenjs/ports";
import { AspenError } from "@aspenjs/runtime";
import { anArray, anObject, aText, isBytes, textByteLength } from "@aspenjs/runtime/internal";
import { US_PER_MS } from "../entries/entry-check.ts";
import { assertKey, type EntryKind } from "../entries/entry.ts";
import { limits } from "../limits.ts";

const WRITE = 'document.write([{ kind: "put", key: "title", value: "Trees" }])';
const WRITE_EXAMPLES = new Map([
  ["put", 'document.put("todo", JSON.stringify(todo))'],
  ["blob", 'document.write([{ kind: "blob", key, hash, byteLength }])'],
  ["delete", 'document.delete("title")'],
  ["deletePrefix", 'document.deletePrefix("todos/")'],
]);

const WRITE_FIELDS = new Map([
  ["put", ["kind", "key", "value"]],
  ["blob", ["kind", "key", "hash", "byteLength"]],
  ["delete", ["kind", "key"]],
  ["deletePrefix", ["kind", "key", "all"]],
]);
/** The fields of an `Entry`, and of the values and changes that a cluster returns, which a change may be spread from. */
const ENTRY_FIELDS = ["author", "timeUs", "content", "grant", "signature", "value", "byteLength"];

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

interface GivenChange extends Readonly<Record<"value" | "all" | "author" | "timeUs", unknown>> {
  readonly kind: EntryKind;
  readonly key: string;
}

export function assertWrites(changes: unknown): void {
  if (!Array.isArray(changes)) throw wrongCall("the changes must be an array", WRITE);
  for (const change of changes) {
    const { kind, key, value, all, author, timeUs } = (change ?? {}) as GivenChange;
    const example = WRITE_EXAMPLES.get(kind);
    if (example === undefined) throw wrongCall("the kind of a change is put, blob, delete or deletePrefix", WRITE);
    assertText("the key", key, example);
    assertKey(kind, key);
    const isEntry = author !== undefined && timeUs !== undefined;
    const known = [...(WRITE_FIELDS.get(kind) ?? []), ...(isEntry ? ENTRY_FIELDS : [])];
    const unknown = Object.entries(change as object).find(
      ([name, field]) => field !== undefined && !known.includes(name),
    );
    if (unknown !== undefined) throw wrongCall(`a change of the kind ${kind} has no field ${unknown[0]}`, example);
    if (all !== undefined && typeof all !== "boolean") throw wrongCall("all must be true or false", example);
    if (kind === "deletePrefix" && key === "" && all !== true) {
      const problem = "the empty prefix deletes every key, so it needs all: true";
      throw wrongCall(problem, 'document.deletePrefix("", { all: true })');
    }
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
  const { grants, peers = [] } = options as {
    grants?: { access: string; expiresAtMs?: number }[];
    peers?: (PeerAddress | null)[];
  };
  if (grants?.length === 0) throw wrongCall("a ticket needs at least one grant", example);
  for (const grant of grants ?? []) {
    assertOptions(grant, { access: "string", prefix: "string", expiresAtMs: "number" }, example);
    if (!Number.isInteger(grant.expiresAtMs ?? 0)) throw wrongCall("expiresAtMs must be an integer", example);
    if (!["read", "write"].includes(grant.access)) throw wrongCall('access is "read" or "write"', example);
  }
  if (!peers.every((peer) => typeof peer?.peerId === "string" && Array.isArray(peer.addresses))) {
    throw wrongCall("a peer has a peerId and addresses", example);
  }
  TICKET_PEERS(peers, "options.peers");
}

/** @throws AspenError `invalid_request` */
export function assertTime(name: string, timeMs: number | undefined): void {
  if (timeMs === undefined || (timeMs >= 0 && Number.isSafeInteger(timeMs * US_PER_MS))) return;
  throw new AspenError("invalid_request", `${name} is a number of milliseconds since 1970`);
}

/** Whether the value of a change is too large for an entry, and so needs the store of values. */
export function isLarge(change: { readonly kind: string; readonly value?: string | Uint8Array }): boolean {
  if (change.kind !== "put") return change.kind === "blob";
  const { value = "" } = change;
  if (typeof value !== "string") return value.byteLength > limits.inlineBytesMax;
  // A UTF-16 code unit takes one to three bytes in UTF-8, so the length alone decides for most texts.
  if (value.length > limits.inlineBytesMax) return true;
  return 3 * value.length > limits.inlineBytesMax && textByteLength(value) > limits.inlineBytesMax;
}
