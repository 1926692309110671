/** Requests and responses of etcd, with the field numbers of its `rpc.proto` and `kv.proto`. */
import { FieldReader, type Field } from "./protobuf.ts";

export interface Put {
  readonly key: string;
  readonly value: Uint8Array;
  readonly leaseId?: number;
}

export interface WatchEvent {
  readonly key: string;
  /** The new value, which is empty if the key was deleted. */
  readonly value: Buffer;
  readonly revision: number;
}

export interface WatchResponse {
  readonly watchId: number;
  readonly state: "created" | "canceled" | "running";
  readonly events: readonly WatchEvent[];
}

const EMPTY: Buffer = Buffer.alloc(0);

export function putRequest({ key, value, leaseId }: Put): Field[] {
  const fields: Field[] = [
    [1, key],
    [2, value],
  ];
  if (leaseId !== undefined) fields.push([3, leaseId]);
  return fields;
}

export function transactionRequest(puts: readonly Put[]): Field[] {
  return puts.map((put) => [2, [[2, putRequest(put)]]]);
}

/** The first two fields of a range request and of a watch. The prefix is ASCII text. */
export function prefixRange(prefix: string): Field[] {
  return [
    [1, prefix],
    [2, prefix.slice(0, -1) + String.fromCharCode(prefix.charCodeAt(prefix.length - 1) + 1)],
  ];
}

export function valuesOf(rangeResponse: Buffer): Buffer[] {
  const values: Buffer[] = [];
  for (const response = new FieldReader(rangeResponse); response.seek(2);) {
    const entry = response.nested();
    values.push(entry.seek(5) ? entry.bytes() : EMPTY);
  }
  return values;
}

/** Returns the integer field with this number, or 0 if the message leaves it out. */
export function integerOf(message: Buffer, number: number): number {
  const reader = new FieldReader(message);
  return reader.seek(number) ? reader.integer : 0;
}

export function isFromLeader(statusResponse: Buffer): boolean {
  const response = new FieldReader(statusResponse);
  return response.seek(1) && integerOf(response.bytes(), 2) === integerOf(statusResponse, 4);
}

export function watchResponseOf(message: Buffer): WatchResponse {
  const response = new FieldReader(message);
  const events: WatchEvent[] = [];
  let watchId = 0;
  let state: WatchResponse["state"] = "running";
  for (let field = response.next(); field !== 0; field = response.next()) {
    if (field === 2) watchId = response.integer;
    else if (field === 3) state = "created";
    else if (field === 4) state = "canceled";
    else if (field === 11) events.push(watchEventOf(response.nested()));
  }
  return { watchId, state, events };
}

function watchEventOf(event: FieldReader): WatchEvent {
  if (!event.seek(2)) throw new Error("an event of etcd has no key");
  const entry = event.nested();
  const found = { key: "", value: EMPTY, revision: 0 };
  for (let field = entry.next(); field !== 0; field = entry.next()) {
    if (field === 1) found.key = entry.bytes().toString();
    else if (field === 3) found.revision = entry.integer;
    else if (field === 5) found.value = entry.bytes();
  }
  return found;
}
