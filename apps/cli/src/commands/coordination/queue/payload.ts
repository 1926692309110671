import type { Queue } from "@aspenjs/coordination";
import { decodeText, parseJson } from "@aspenjs/operator/internal";
import { bytes } from "@aspenjs/store-kit";
import type { Scope } from "../scope.ts";

/**
 * Opens a queue whose jobs are raw bytes, so that long numbers in JSON keep their digits, and jobs that were written
 * with any codec can be run and listed.
 */
export function queueOf({ coordination }: Scope, name: string): Queue<Uint8Array> {
  return coordination.queue(name, { codec: bytes() });
}

/**
 * Returns a job as text for a command: a JSON string without its quotes, unless `keepsQuotes`, and other JSON as it is
 * stored. Returns `undefined` if the job is not JSON.
 */
export function payloadText(payload: Uint8Array, keepsQuotes = false): string | undefined {
  const text = decodeText(payload);
  const value = text === undefined ? undefined : parseJson(text);
  if (value === undefined) return undefined;
  return typeof value === "string" && !keepsQuotes ? value : text;
}
