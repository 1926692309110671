/** Converts between shell arguments, in which a string has no quotes, and the JSON of jobs and of leaders' values. */
import { parseJson, UsageError } from "@aspenjs/operator/internal";

/**
 * Turns an argument into JSON text. Valid JSON is kept as it is written, so that long numbers keep their digits, and
 * any other text becomes a JSON string.
 * @param what the name of the argument in the error message
 * @throws UsageError for text that starts like JSON but is invalid
 */
export function toJsonText(text: string, isText: boolean, what: string): string {
  if (isText) return JSON.stringify(text);
  // The regular expression rules out most plain text, and is much faster than letting the JSON parser throw.
  if (/^\s*(?:[-\d"[{]|true|false|null)/.test(text) && parseJson(text) !== undefined) return text.trim();
  if (!/^\s*["[{]/.test(text)) return JSON.stringify(text);
  throw new UsageError(`${what} starts like JSON, but is not valid JSON; correct it, or pass --text if it is a string`);
}

export function shellText(value: unknown): string {
  return typeof value === "string" ? value : (JSON.stringify(value) ?? "");
}
