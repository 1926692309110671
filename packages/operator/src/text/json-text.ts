import { isErrorOf } from "@aspenjs/runtime/internal";

/** Returns `undefined` if the text is not JSON. */
export function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch (error) {
    if (isErrorOf(error, SyntaxError)) return undefined;
    throw error;
  }
}
