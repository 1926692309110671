/**
 * The web origins whose pages may open a WebSocket (TO1 of SPEC.md). A browser names the origin of the page in the
 * `Origin` header, and the page cannot change it.
 */
import { AspenError } from "@aspenjs/runtime";
import { shownAddress } from "@aspenjs/runtime/internal";

/**
 * The WebSocket close code for a refused origin. An HTTP status would not do, because a page cannot read the status of
 * a failed upgrade.
 */
export const ORIGIN_REFUSED_CODE = 4_403;
export const ORIGIN_REFUSED_REASON = "origin not allowed";

/** Whether a request with this `Origin` header is accepted. Programs other than browsers send no such header. */
export type OriginFilter = (origin: string | undefined) => boolean;

interface Origin {
  readonly scheme: string;
  readonly host: string;
  /** The port, which is empty for the default port of the scheme. */
  readonly port: string;
}

interface OriginPattern extends Origin {
  /** If set, the pattern matches the subdomains of `host`, and not the host itself. */
  readonly isForSubdomains: boolean;
  readonly isForAnyPort: boolean;
}

const PATTERN = /^([a-z][a-z\d+.-]*):\/\/(\*\.)?(\[[\da-f:.]+\]|[\p{L}\p{N}_][\p{L}\p{N}_.-]*)(?::(\*|\d+))?\/?$/iu;
const IP_ADDRESS = /^(?:\[|[\d.]+$)/;
const SHOWN_CHARACTERS_MAX = 200;
const FORMS = "write https://app.example.org, https://*.example.org, http://localhost:*, * for all, or none";

/**
 * Turns the list of allowed origins into a filter for `Origin` headers.
 * @param patterns origins, which may have `*.` before the host and `*` as the port; or `*` for all; or `none` alone
 * @throws AspenError `invalid_request`, naming the malformed pattern
 */
export function parseAllowedOrigins(patterns: readonly string[]): OriginFilter {
  const texts = patterns.map((text) => text.trim());
  const listed = texts.length === 1 && texts[0] === "none" ? [] : texts;
  const allowed = listed.filter((text) => text !== "*").map(patternOf);
  if (listed.includes("*")) return () => true;
  return (header) => {
    if (header === undefined) return true;
    const origin = originOf(header);
    return origin !== undefined && allowed.some((pattern) => matches(pattern, origin));
  };
}

function patternOf(text: string): OriginPattern {
  if (text === "none") throw refusal(text, "it cannot be combined with others");
  if (/^(?:null$|file:)/i.test(text)) {
    throw refusal(text, "files and sandboxed frames of any site all have the origin null; serve the page over HTTP");
  }
  const [, scheme, subdomains, host = "", port] = PATTERN.exec(text) ?? [];
  if (scheme === undefined) throw refusal(text, `an origin has a scheme, a host and no path; ${FORMS}`);
  if (/^wss?$/i.test(scheme)) throw refusal(text, `name the site of the page, not the address of the node; ${FORMS}`);
  const origin = originOf(`${scheme}://${host}${port === undefined || port === "*" ? "" : `:${port}`}`);
  if (origin === undefined) throw refusal(text, "its host or port is invalid");
  if (subdomains !== undefined && IP_ADDRESS.test(origin.host)) throw refusal(text, "an IP address has no subdomains");
  return { ...origin, isForSubdomains: subdomains !== undefined, isForAnyPort: port === "*" };
}

/**
 * Parses an origin with `URL`, which normalizes it as browsers do: case, default ports, international names and IP
 * addresses.
 */
function originOf(text: string): Origin | undefined {
  if (!PATTERN.test(text) || text.includes("*") || !URL.canParse(text)) return undefined;
  const { protocol, hostname, port } = new URL(text);
  return { scheme: protocol, host: hostname.toLowerCase(), port };
}

function matches(pattern: OriginPattern, { scheme, host, port }: Origin): boolean {
  const isHost = pattern.isForSubdomains ? host.endsWith(`.${pattern.host}`) : host === pattern.host;
  return scheme === pattern.scheme && isHost && (pattern.isForAnyPort || port === pattern.port);
}

function refusal(text: string, why: string): AspenError {
  return new AspenError("invalid_request", `${shownOrigin(shownAddress(text))} cannot be an allowed origin: ${why}`);
}

/**
 * Formats an origin for a log or a message: quoted, truncated and in printable ASCII, because anyone who reaches the
 * port can choose the text.
 */
export function shownOrigin(text: string): string {
  const escape = (character: string): string => `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`;
  return `"${text.slice(0, SHOWN_CHARACTERS_MAX).replaceAll(/[^ !#-~]/g, escape)}"`;
}
