import type { DocumentChange, DocumentValue } from "@aspenjs/kv";
import { formatBytes, printable, printableValue, valueFields } from "@aspenjs/operator/internal";
import type { JsonValue } from "../../output/report.ts";

export function timeText(timeUs: number): string {
  return new Date(timeUs / 1_000).toISOString();
}

export function valueJson({ key, author, timeUs, byteLength, value }: DocumentValue): {
  readonly [name: string]: JsonValue;
} {
  return { key, ...(value === undefined ? { byteLength } : valueFields(value)), author, time: timeText(timeUs) };
}

export function valueText({ byteLength, value }: DocumentValue, widthMax?: number): string {
  return value === undefined ? `(${formatBytes(byteLength)})` : printableValue(value, widthMax);
}

export function changeJson(change: DocumentChange): JsonValue {
  if (change.kind === "put") return { kind: "put", ...valueJson(change) };
  const { kind, key, author, timeUs } = change;
  return { kind, key, author, time: timeText(timeUs) };
}

export function changeText(change: DocumentChange, widthMax?: number): string {
  if (change.kind === "put") return `put    ${printable(change.key)} = ${valueText(change, widthMax)}`;
  return change.kind === "delete"
    ? `delete ${printable(change.key)}`
    : `delete everything below "${printable(change.key)}"`;
}
