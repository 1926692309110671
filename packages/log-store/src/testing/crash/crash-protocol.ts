import type { LogEntry, LogState } from "@aspenjs/ports";
import { assert } from "@aspenjs/runtime/internal";
import { decodeEntry, encodeEntry } from "../../rows/entry-codec.ts";

/** The most operations that a writer has under way. So the disk is at most this far ahead of what was acknowledged. */
export const OPERATIONS_IN_FLIGHT_MAX = 6;

/** What a writer process reports, one line of JSON each, in this order. */
export type WriterMessage =
  /** Reports what the store held when it was opened. Each entry is encoded, and then written as base64. */
  | { readonly kind: "opened"; readonly state: LogState; readonly entries: readonly string[] }
  /** Reports how many of this writer's operations are durable. */
  | { readonly kind: "acknowledged"; readonly count: number }
  | { readonly kind: "failed"; readonly reason: string };

/** Formats a message of the crash writer for its standard output, as a line of JSON that ends with a newline. */
export function formatMessage(message: WriterMessage): string {
  return `${JSON.stringify(message)}\n`;
}

export function parseMessage(line: string): WriterMessage {
  const message: unknown = JSON.parse(line);
  assert(isWriterMessage(message), `a writer reported ${line}`);
  if (message.kind !== "opened") return message;
  // JSON omits a vote that is `undefined`, so the key is put back to make the state compare equal.
  const { term, vote } = message.state.hardState;
  return { ...message, state: { ...message.state, hardState: { term, vote } } };
}

/** Checks only the `kind` of a message. That is enough, because the writer and the reader run the same code. */
function isWriterMessage(value: unknown): value is WriterMessage {
  if (typeof value !== "object" || value === null || !("kind" in value)) return false;
  return value.kind === "opened" || value.kind === "acknowledged" || value.kind === "failed";
}

export function packEntries(entries: readonly LogEntry[]): readonly string[] {
  return entries.map((entry) => Buffer.from(encodeEntry(entry)).toString("base64"));
}

export function unpackEntries(packed: readonly string[]): readonly LogEntry[] {
  return packed.map((text) => decodeEntry(Buffer.from(text, "base64")));
}
