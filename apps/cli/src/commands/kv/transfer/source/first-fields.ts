/**
 * Finds the field names at the start of a JSON text. The text may be cut off anywhere, so `JSON.parse` cannot be used.
 */

/** The names of an object's own fields, each with the first character of its value. */
export type FieldStarts = ReadonlyMap<string, string>;

/** Matches a bracket or a string. If the string is a field name, the first character of its value is captured too. */
const TOKENS = /"([^"\\]*(?:\\.[^"\\]*)*)(?:"(?:\s*:\s*(?=(.)))?|\\?$)|[[\]{}]/gs;

/**
 * Returns the fields of the first object in the text, or with `inside`, of the first object within that field. Text
 * inside values, and the fields of nested objects, are ignored.
 */
export function firstFields(text: string, inside?: string): FieldStarts {
  const fields = new Map<string, string>();
  let depth = 0;
  for (const { 0: token, 1: name, 2: start, index } of text.matchAll(TOKENS)) {
    if (token === "{") depth += 1;
    if (token === "}") depth -= 1;
    if (token === "}" && depth <= 0) break;
    if (depth !== 1 || name === undefined || start === undefined) continue;
    if (inside === undefined) fields.set(name, start);
    else if (name === inside && "[{".includes(start)) return firstFields(text.slice(index + token.length));
  }
  return fields;
}
