/** Argument checks for callers that have no type checker. Each error shows an example of a correct call. */
import { assertKnownOptions, wrongCall } from "@aspenjs/kv/internal";
import type { PeerAddress } from "@aspenjs/ports";
import { assertKey, type EntryKind } from "../entries/entry.ts";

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
}

/** @param types the expected type of each option: the result of `typeof`, or `array` */
export function assertOptions(options: unknown, types: Readonly<Record<string, string>>, example: string): void {
  assertKnownOptions(options, Object.keys(types), example);
  for (const [name, value] of Object.entries(options as object)) {
    const type = Array.isArray(value) ? "array" : typeof value;
    if (value !== undefined && (value === null || type !== types[name])) {
      throw wrongCall(`${name} must be of type ${types[name]}`, example);
    }
  }
}

export function assertWrites(changes: unknown): void {
  if (!Array.isArray(changes)) throw wrongCall("the changes must be an array", WRITE);
  for (const change of changes) {
    const { kind, key, value } = (change ?? {}) as { kind: EntryKind; key: string; value: unknown };
    const example = WRITE_EXAMPLES.get(kind);
    if (example === undefined) throw wrongCall("the kind of a change is put, blob, delete or deletePrefix", WRITE);
    assertText("the key", key, example);
    assertKey(kind, key);
    // `instanceof` would refuse a Uint8Array from another realm, such as an iframe or a `vm` context.
    if (
      kind === "put" &&
      typeof value !== "string" &&
      Object.prototype.toString.call(value) !== "[object Uint8Array]"
    ) {
      throw wrongCall("the value must be a string or a Uint8Array", example);
    }
  }
}

export function assertTicketOptions(options: unknown): void {
  const example = 'document.createTicket({ grants: [{ access: "read", prefix: "" }], peers: [{ peerId, addresses }] })';
  assertOptions(options, { grants: "array", peers: "array" }, example);
  const { grants = [], peers = [] } = options as { grants?: { access: string }[]; peers?: (PeerAddress | null)[] };
  for (const grant of grants) {
    assertOptions(grant, { access: "string", prefix: "string", expiresAtMs: "number" }, example);
    if (!["read", "write"].includes(grant.access)) throw wrongCall('access is "read" or "write"', example);
  }
  if (!peers.every((peer) => typeof peer?.peerId === "string" && Array.isArray(peer.addresses))) {
    throw wrongCall("a peer has a peerId and addresses", example);
  }
}
