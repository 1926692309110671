import { SigningKey } from "@aspenjs/protocol";
import { issueGrant } from "../src/grants/grant.ts";
import { signEntry, toSigned, type EntryBody, type EntryContent, type SignedEntry } from "../src/entries/entry.ts";
import type { EntrySet } from "../src/document/entry-set.ts";

/** Keys that are the same in every run. */
export const documentKey = new SigningKey(Buffer.alloc(32, 1));
export const authorKey = new SigningKey(Buffer.alloc(32, 2));

export const sampleGrant = issueGrant(documentKey, {
  access: "write",
  author: authorKey.id,
  prefix: "",
  expiresAtMs: undefined,
});

export function sampleEntry(content: EntryContent, changes: Partial<EntryBody> = {}): SignedEntry {
  const body = { author: authorKey.id, key: "key", timeUs: 1_000, content, grant: sampleGrant, ...changes };
  return signEntry(authorKey, documentKey.id, body);
}

/** Adds entries without signatures, which a copy checks only when others send them. */
export function addUnsigned(set: EntrySet, keys: Iterable<string>, timeUs = 1_000): void {
  const signature = new Uint8Array(64);
  const content = { kind: "put", value: Buffer.from("value") } as const;
  for (const key of keys) {
    const entry = { author: authorKey.id, key, timeUs, content, grant: sampleGrant, signature };
    set.add(toSigned(entry));
  }
}
