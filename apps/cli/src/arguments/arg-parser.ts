import { formatDuration, parseDuration, UsageError } from "@aspenjs/operator/internal";
import { InvalidArgumentError } from "commander";

/** Makes a parser for commander, which prefixes the message of a `UsageError` with the option or argument. */
export function argParser<Value>(parse: (text: string) => Value): (text: string) => Value {
  return (text) => {
    try {
      return parse(text);
    } catch (error) {
      if (error instanceof UsageError) throw new InvalidArgumentError(error.message);
      throw error;
    }
  };
}

/** Makes a parser for commander that collects the values of an option which may be repeated. */
export function repeatableArgParser<Value>(
  parse: (text: string) => Value,
): (text: string, previous?: Value[]) => Value[] {
  const parseOne = argParser(parse);
  return (text, previous = []) => [...previous, parseOne(text)];
}

/**
 * Parses a decimal integer from `min` to `max`.
 * @throws UsageError for any other text
 */
export function parseCount(text: string, min: number, max: number): number {
  const count = Number(text);
  if (/^\d+$/.test(text) && count >= min && count <= max) return count;
  throw new UsageError(`"${text}" is not an integer from ${min} to ${max}`);
}

/** A parser for commander of an integer in this range. */
export function countParser(min: number, max = Number.MAX_SAFE_INTEGER): (text: string) => number {
  return argParser((text) => parseCount(text, min, max));
}

/**
 * Makes a parser for commander of a duration with an upper limit.
 * @param what the name of the duration in the error message, such as "deadline"
 */
export function durationParser(what: string, durationMsMax: number): (text: string) => number {
  return argParser((text) => {
    const durationMs = parseDuration(text);
    if (durationMs <= durationMsMax) return durationMs;
    throw new UsageError(`the ${what} must not exceed ${formatDuration(durationMsMax)}`);
  });
}

/**
 * Makes a parser for repeated key prefixes. It refuses an empty prefix, because that is more likely an unset variable
 * in a script than a request for every key.
 */
export function prefixParser(remedy?: string): (text: string, previous?: string[]) => string[] {
  return repeatableArgParser((text) => {
    if (text !== "") return text;
    throw new UsageError(`an empty prefix matches every key${remedy === undefined ? "" : `; ${remedy}`}`);
  });
}
