/** Recognizes the credentials of HTTP in names and in texts. HTTP clients quote whole URLs in their messages. */

/** An idempotency key is no secret, and a handler may need it to look up a payment. */
const NAME_END =
  "(?:auth|authentication|authorization|cookie|credentials?|jwt|(?<!idempotency.?)key|password|secret|session(?:.?id)?|sig|signature|token)";
const NAME = new RegExp(`${NAME_END}$`, "i");

/** In each pattern, the group is the text that leads up to the credential. */
const PATTERNS = [
  // The user of a URL is hidden with the password, because many services take a token as the user.
  /(:\/\/)[^\s"/?#]+(?=@)/g,
  // A password with an unescaped "/", "?" or "#" makes a URL invalid, and the error then quotes it.
  /(:\/\/)[\w.-]*:(?!\d+[/?#])[^\s"@]{1,256}(?=@)/g,
  new RegExp(`([?&][\\w.-]*${NAME_END}=)[^\\s"'&#]+`, "gi"),
  // Headers are matched by their values too, so that a message such as "authorization: declined" stays.
  /(authorization["']?: ?["']?(?:basic|bearer|token) )[^\s"']+/gi,
  /(cookie["']?: ?["']?)[\w.-]+=[^\r\n"']*/gi,
  new RegExp(`(\\bx-[\\w-]{0,64}${NAME_END}["']?: ?["']?)[^\\s"']+`, "gi"),
];

/** Whether a header with this name holds a credential. */
export function isCredentialName(name: string): boolean {
  return NAME.test(name);
}

/** Replaces the credentials in a text's URLs and quoted headers with `***`. */
export function withoutCredentials(text: string): string {
  return PATTERNS.reduce((rest, pattern) => rest.replace(pattern, "$1***"), text);
}
