import type { BlobClient } from "@aspenjs/client";
import type { CallOptions } from "@aspenjs/kv";
import { UsageError } from "@aspenjs/operator/internal";
import { AspenError } from "@aspenjs/runtime";

/**
 * Resolves an argument that is either the hash of a blob or the name of a tag, to a hash.
 * @throws AspenError `not_found` if there is no such tag
 */
export async function resolveBlob(blobs: BlobClient, text: string, options: CallOptions = {}): Promise<string> {
  const hash = hashOf(text);
  if (hash !== undefined) return hash;
  const tag = await blobs.tags.get(text, options);
  if (tag !== undefined) return tag.hash;
  throw new AspenError("not_found", `no tag "${text}"; "aspen blob ls" lists blobs and their tags`);
}

/**
 * Parses the hash of a blob, and returns it in lower case.
 * @throws UsageError unless it has 64 hexadecimal digits
 */
export function parseHashArgument(text: string): string {
  const hash = hashOf(text);
  if (hash !== undefined) return hash;
  throw new UsageError(`"${text}" is not the hash of a blob, which has 64 hexadecimal digits`);
}

/**
 * Checks the name of a tag. A name that looks like a hash is refused, because commands would take it for a hash.
 * @throws UsageError
 */
export function parseTagArgument(text: string): string {
  if (text === "") throw new UsageError("the name of a tag is empty; check whether a variable of the shell is unset");
  if (hashOf(text) !== undefined) throw new UsageError(`"${text}" looks like a hash; choose another name for the tag`);
  return text;
}

/** Checks the name of an existing tag, which may be the hash of its blob. @throws UsageError */
export function parseTagName(text: string): string {
  return hashOf(text) ?? parseTagArgument(text);
}

function hashOf(text: string): string | undefined {
  return /^[0-9a-fA-F]{64}$/.test(text) ? text.toLowerCase() : undefined;
}
