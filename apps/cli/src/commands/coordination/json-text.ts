/** Programs exchange jobs and the values of leaders as JSON. In a shell, a string has no quotes. */
import { parseJson, UsageError } from "@aspenjs/operator/internal";

/**
 * JSON stays as it is written, so that long numbers keep their digits. Other text becomes a string.
 * @param what names the text in an error
 * @throws UsageError for text that looks like JSON with a mistake
 */
export function toJsonText(text: string, isText: boolean, what: string): string {
  if (isText) return JSON.stringify(text);
  // Most plain text fails this test, which is much faster than a syntax error.
  if (/^\s*(?:[-\d"[{]|true|false|null)/.test(text) && parseJson(text) !== undefined) return text.trim();
  if (!/^\s*["[{]/.test(text)) return JSON.stringify(text);
  throw new UsageError(`${what} starts like JSON, but is not valid JSON; correct it, or pass --text if it is a string`);
}

export function shellText(value: unknown): string {
  return typeof value === "string" ? value : (JSON.stringify(value) ?? "");
}
