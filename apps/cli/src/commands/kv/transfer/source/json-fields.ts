/**
 * Reads the fields of the JSON objects that other stores export. Where a function returns a string in place of its
 * result, that is the reason to refuse the object.
 */
import { decodeBase64 } from "@aspenjs/operator/internal";

export const NOT_JSON = "the object is not valid JSON; check its quotes, commas and backslashes";

export type Fields = Readonly<Record<string, unknown>>;

export function fieldsOf(object: Uint8Array, reviver?: (name: string, value: unknown) => unknown): Fields | string {
  try {
    return JSON.parse(Buffer.from(object).toString(), reviver) as Fields;
  } catch (error) {
    if (error instanceof RangeError) return "the object is nested too deeply";
    if (error instanceof SyntaxError) return NOT_JSON;
    throw error;
  }
}

/** Returns the name of the first field that is not in `known`, in quotes, or `undefined` if all are known. */
export function otherField(fields: Fields, known: ReadonlySet<string>): string | undefined {
  const other = Object.keys(fields).find((name) => !known.has(name));
  return other === undefined ? undefined : JSON.stringify(other);
}

/**
 * Decodes a base64 field, or returns why it is invalid. A field that is missing or `null` is empty, because etcd and
 * Consul export empty values that way.
 */
export function base64Field(fields: Fields, name: string): Uint8Array | string {
  const text = fields[name] ?? "";
  const bytes = typeof text === "string" ? decodeBase64(text) : undefined;
  return bytes ?? `"${name}" must be base64, as in the JSON output of the store`;
}
