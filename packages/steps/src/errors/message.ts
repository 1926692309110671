import { isError } from "@aspenjs/runtime/internal";
import { withoutCredentials } from "./credentials.ts";
import { thrownJson } from "./thrown-json.ts";

const MESSAGE_LENGTH_MAX = 2_000;

/**
 * Returns a message of limited length for any thrown value, because a handler may throw things that are not errors.
 * Messages are stored, so it has no credentials.
 */
export function messageOf(error: unknown): string {
  let message: string | undefined;
  try {
    const shown = isError(error) ? error.message : error;
    message = Object(shown) === shown ? thrownJson(shown) : withoutCredentials(String(shown));
  } catch {
    // The getter of the message has thrown.
  }
  return (message ?? "a value that cannot be shown was thrown").slice(0, MESSAGE_LENGTH_MAX).toWellFormed();
}
