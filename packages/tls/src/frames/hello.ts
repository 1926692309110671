import { encodeRow } from "@aspenjs/codec";
import { tryDecodeRow } from "@aspenjs/codec/internal";
import { copyBytes } from "./body-assembly.ts";

/** Body of the first frame of each side. */
export interface Hello {
  /**
   * Random bytes that are new at every start of an endpoint. When a peer opens a second session, they show whether both
   * sides merely dialled at once (TG4), or the peer has restarted (TG5).
   */
  readonly instance: Uint8Array;
}

export const INSTANCE_BYTES = 8;
const HELLO_BYTES_MAX = 64;

export function encodeHello(hello: Hello): Uint8Array {
  return encodeRow([hello.instance]);
}

/** Decodes the body of a hello frame. Returns `undefined` for malformed bytes. */
export function decodeHello(body: Uint8Array): Hello | undefined {
  return tryDecodeRow(body, HELLO_BYTES_MAX, (row) => {
    const instance = copyBytes(row.fixedBytes("instance", INSTANCE_BYTES));
    return { instance };
  });
}

export function isSameInstance(left: Hello, right: Hello): boolean {
  return left.instance.every((byte, index) => byte === right.instance[index]);
}
