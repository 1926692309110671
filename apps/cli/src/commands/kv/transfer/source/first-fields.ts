/** Looks at the start of a JSON text, which may end anywhere. */

/** The names of an object's own fields, each with the first character of its value. */
export type FieldStarts = ReadonlyMap<string, string>;

/** A string, with the start of its value if it is a name; or a bracket. */
const TOKENS = /"([^"\\]*(?:\\.[^"\\]*)*)(?:"(?:\s*:\s*(?=(.)))?|\\?$)|[[\]{}]/gs;

/**
 * The fields of the first object of the text, or of the first object in its field `inside`. Words in values, and the fields
 * of other objects, do not count.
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
