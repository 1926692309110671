import { createHash } from "node:crypto";
import { basename, dirname, join } from "node:path";

/** The longest file name that eCryptfs allows. Most other file systems allow 255 bytes. */
const NAME_BYTES_MAX = 143;
const DIGEST_DIGITS = 8;

/** Appends the suffix to the name. A long name is cut first, and a digest of it keeps it distinct from others. */
export function withSuffix(path: string, suffix: string): string {
  const name = basename(path);
  if (Buffer.byteLength(name + suffix) <= NAME_BYTES_MAX) return path + suffix;
  const end = `~${createHash("sha256").update(name).digest("hex").slice(0, DIGEST_DIGITS)}${suffix}`;
  const { read } = new TextEncoder().encodeInto(name, new Uint8Array(NAME_BYTES_MAX - Buffer.byteLength(end)));
  return join(dirname(path), name.slice(0, read) + end);
}
