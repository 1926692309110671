/**
 * Keeps tickets and secrets out of errors and logs, which repeat an argument that was given in the wrong place.
 *
 * A ticket is known by its start. A secret looks like a hash, and messages name hashes for good reasons. So such text is
 * hidden only where it is known to come from the user. No pattern recognizes a secret that is free text.
 */
import { withoutToken } from "./without-token.ts";

/** The kind of a ticket, and then a row in base32 or base64url. The row may be cut off. */
const TICKET = /(aspen(?:client|blob)?)[qrs][a-z2-7]{16,}|(aspendoc)[g-j]Q[\w-]{16,}/gi;
/** At least 32 bytes in hex, base32 or base64. The end of a key and the name of a file with an extension do not count. */
const SECRET = /(?<![\w/+])(?:[\da-f]{64,}|[a-z2-7]{52,}|[a-z\d+/]{43}=)(?!\w|\.\w)/gi;
/** Enough to tell two hashes apart, and no help in guessing a secret. */
const SHOWN_CHARACTERS = 4;
/** A message may repeat only the start of a secret. */
const PART_CHARACTERS_MIN = 16;

/** What may be a secret in texts of the user, such as the words of a command line. */
export function secretsIn(inputs: readonly string[]): string[] {
  // Random text has both digits and letters.
  return inputs.flatMap((input) => input.match(SECRET) ?? []).filter((word) => /\d/.test(word) && /\D/.test(word));
}

/** Shortens each ticket to its kind, and each of the secrets to its first characters. By default these are the quoted ones. */
export function withoutSecrets(text: string, secrets: readonly string[] = quotedSecrets(text)): string {
  let shown = text.replaceAll(TICKET, "$1$2…");
  for (const secret of secrets) {
    const [start = "", ...rests] = shown.split(secret.slice(0, PART_CHARACTERS_MIN));
    const hidden = `${secret.slice(0, SHOWN_CHARACTERS)}…`;
    const tail = secret.slice(PART_CHARACTERS_MIN);
    shown = [start, ...rests.map((rest) => rest.slice(commonLength(rest, tail)))].join(hidden);
  }
  return shown;
}

/** For text of the user that a message is about to shorten, after which a secret could not be recognized. */
export function withoutOwnSecrets(input: string): string {
  return withoutSecrets(input, secretsIn([input]));
}

/** For text that is refused as an address. Long text without the punctuation of one may be a secret of any form. */
export function shownAddress(text: string): string {
  const shown = withoutSecrets(withoutToken(text), []);
  return /^[^/.:][^.:]{31,}$/.test(shown) ? `${shown.slice(0, SHOWN_CHARACTERS)}…` : shown;
}

export function holdsTicket(text: string): boolean {
  return text.search(TICKET) !== -1;
}

/** Errors of the system repeat their path in several fields. One with a secret is replaced by an error with its code. */
export function errorWithoutSecrets(error: unknown): unknown {
  if (!(error instanceof Error) || typeof error.message !== "string") return error;
  const message = withoutSecrets(error.message);
  if (message === error.message) return error;
  const { code, errno, syscall } = error as { code?: unknown; errno?: unknown; syscall?: unknown };
  return Object.assign(new Error(message), syscall === undefined ? { code } : { code, errno, syscall });
}

/** Messages quote what the caller has passed. Only a whole quoted word counts, or the last name of a quoted absolute path. */
function quotedSecrets(text: string): string[] {
  const quoted = text.split(/["']/).slice(1, -1);
  const words = quoted.flatMap((part) => (part.startsWith("/") ? [part, part.slice(part.lastIndexOf("/") + 1)] : part));
  return words.filter((word) => secretsIn([word])[0] === word);
}

function commonLength(left: string, right: string): number {
  let length = 0;
  while (length < left.length && left[length] === right[length]) length += 1;
  return length;
}
