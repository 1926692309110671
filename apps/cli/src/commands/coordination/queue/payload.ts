import { bytes } from "@aspenjs/api/views";
import type { Queue } from "@aspenjs/coordination";
import { decodeText, parseJson } from "@aspenjs/operator/internal";
import type { Scope } from "../scope.ts";

/** Jobs stay bytes, so that JSON keeps its digits, and jobs of other codecs can be run and listed too. */
export function queueOf({ coordination }: Scope, name: string): Queue<Uint8Array> {
  return coordination.queue(name, { codec: bytes() });
}

/** A string without its quotes, other JSON as it is stored. `undefined` if the job is not JSON. */
export function payloadText(payload: Uint8Array, keepsQuotes = false): string | undefined {
  const text = decodeText(payload);
  const value = text === undefined ? undefined : parseJson(text);
  if (value === undefined) return undefined;
  return typeof value === "string" && !keepsQuotes ? value : text;
}
