import { AspenError } from "@aspenjs/runtime";

/**
 * Builds a message for the topic: the trigger as JSON (which has no line feed), a line feed, and the payload. A space
 * after the trigger says that the payload is the JSON of a `Buffer`. No payload can imitate that mark, and an engine
 * that does not know the mark reads it as whitespace of the JSON.
 */
export function messageOf(trigger: string, payload: string, isBuffer: boolean): string {
  return `${JSON.stringify(trigger)}${isBuffer ? " " : ""}\n${payload}`;
}

export function partsOf(message: string): {
  readonly trigger: string;
  readonly payload: string;
  readonly isBuffer: boolean;
} {
  const end = message.indexOf("\n");
  return {
    trigger: JSON.parse(message.slice(0, end)) as string,
    payload: message.slice(end + 1),
    isBuffer: message[end - 1] === " ",
  };
}

/**
 * Returns the trigger as a string. Numbers are accepted, because TypeScript enums are common as triggers.
 * @throws AspenError `invalid_request`
 */
export function triggerOf(given: unknown): string {
  if (typeof given === "string" || typeof given === "number") return String(given);
  throw new AspenError("invalid_request", "a trigger must be a string");
}

/**
 * Whether the trigger matches a pattern with `*` and `?`. This uses no regular expression, because that could take
 * exponential time for a pattern that comes from a request.
 */
export function matches(pattern: string, trigger: string): boolean {
  let position = 0;
  let star: { readonly position: number; end: number } | undefined;
  for (let at = 0; at < trigger.length;) {
    if (pattern[position] === "*") {
      position += 1;
      star = { position, end: at };
    } else if (pattern[position] === "?" || pattern[position] === trigger[at]) {
      position += 1;
      at += 1;
    } else if (star === undefined) {
      return false;
    } else {
      // After a mismatch, backtrack: the last `*` consumes one more character of the trigger.
      star.end += 1;
      position = star.position;
      at = star.end;
    }
  }
  return /^\**$/.test(pattern.slice(position));
}
