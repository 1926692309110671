/**
 * Keeps tickets and secrets out of errors and logs, which could otherwise repeat one that a user passed in the wrong
 * place.
 *
 * A ticket is recognised by its start. A secret looks like a hash, and messages name hashes for good reasons. So such
 * text is hidden only where it is known to come from the user. No pattern recognises a secret that is free text.
 */
import { isError } from "./any-realm.ts";
import { withoutToken } from "./without-token.ts";

/** Matches a ticket: its kind, followed by its content in base32 or base64url. The content may be truncated. */
const TICKET = /(aspen(?:client|blob)?)[qrs][a-z2-7]{16,}|(aspendoc)[g-j]Q[\w-]{16,}/gi;
/**
 * Matches what may be a secret: at least 32 bytes in hex, base32 or base64. It skips the last part of a key or path,
 * and a file name with an extension.
 */
const SECRET = /(?<![\w/+])(?:[\da-f]{64,}|[a-z2-7]{52,}|[a-z\d+/]{43}=)(?!\w|\.\w)/gi;
/**
 * How many leading characters of a hidden secret stay visible. They tell two hashes apart, but do not help to guess a
 * secret.
 */
const SHOWN_CHARACTERS = 4;
/** A secret is searched for by its first 16 characters, because a message may repeat only its start. */
const PART_CHARACTERS_MIN = 16;

/** Returns the words that may be secrets in text from the user, such as the arguments of a command line. */
export function secretsIn(inputs: readonly string[]): string[] {
  // A random secret has both digits and letters, so words with only one of them are left alone.
  return inputs.flatMap((input) => input.match(SECRET) ?? []).filter((word) => /\d/.test(word) && /\D/.test(word));
}

/**
 * Shortens each ticket in the text to its kind, and each of `secrets` to its first characters. By default, `secrets`
 * are the quoted words that look like one.
 */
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

/**
 * Hides the secrets in a user's input. Call it before truncating the input, after which a secret could not be
 * recognised.
 */
export function withoutOwnSecrets(input: string): string {
  return withoutSecrets(input, secretsIn([input]));
}

/**
 * Makes an invalid address safe to show in an error. Long text without dots or colons is cut, because it may be a
 * secret.
 */
export function shownAddress(text: string): string {
  const shown = withoutSecrets(withoutToken(text), []);
  return /^[^/.:][^.:]{31,}$/.test(shown) ? `${shown.slice(0, SHOWN_CHARACTERS)}…` : shown;
}

export function holdsTicket(text: string): boolean {
  return text.search(TICKET) !== -1;
}

/**
 * Returns the error, or, if its message contains a secret, a new error with only the cleaned message and the code. It
 * is replaced as a whole because system errors repeat their path in several fields.
 */
export function errorWithoutSecrets(error: unknown): unknown {
  if (!isError(error) || typeof error.message !== "string") return error;
  const message = withoutSecrets(error.message);
  if (message === error.message) return error;
  const { code, errno, syscall } = error as { code?: unknown; errno?: unknown; syscall?: unknown };
  return Object.assign(new Error(message), syscall === undefined ? { code } : { code, errno, syscall });
}

/**
 * Finds possible secrets among the quoted parts of a message, which hold the caller's input. Only a whole quoted word
 * counts, or the last part of a quoted absolute path.
 */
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
