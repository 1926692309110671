import { SigningKey } from "@aspenjs/protocol";
import { describe, expect, test } from "vitest";
import { entryProblem } from "../src/entries/entry-check.ts";
import { decodeEntry, encodeEntry, signEntry, type Entry } from "../src/entries/entry.ts";
import { issueGrant } from "../src/grants/grant.ts";
import { SignatureChecker } from "../src/keys/signature-checker.ts";
import { limits } from "../src/limits.ts";
import { createMemoryDocument } from "../src/memory/create-memory-document.ts";
import { documentKey, sampleEntry, sampleGrant } from "./sample-documents.ts";

const put = { kind: "put", value: Buffer.from("value") } as const;
const problemOf = (entry: Entry, document = documentKey.id): string | undefined =>
  entryProblem(new SignatureChecker(), document, entry);
const grant = (changes: Partial<typeof sampleGrant>) => issueGrant(documentKey, { ...sampleGrant, ...changes });

describe("DE2: an entry has the signatures of its author and, on the grant, of the document", () => {
  test("a genuine entry is valid, in its own document only", () => {
    const { entry, bytes } = sampleEntry(put);
    expect(problemOf(entry)).toBeUndefined();
    expect(Buffer.compare(encodeEntry(decodeEntry(bytes).entry), bytes)).toBe(0);
    expect(problemOf(entry, SigningKey.generate().id)).toBe("forged");
  });

  test("no part of it can be changed", () => {
    const { entry } = sampleEntry(put);
    const other = SigningKey.generate();
    const forgeries: readonly Entry[] = [
      { ...entry, key: "other" },
      { ...entry, timeUs: 2_000 },
      { ...entry, content: { kind: "put", value: Buffer.from("other") } },
      { ...entry, content: { kind: "delete" } },
      { ...entry, signature: Buffer.alloc(64) },
      { ...entry, author: other.id },
      { ...entry, grant: grant({ expiresAtMs: 9 }) },
      { ...entry, grant: { ...sampleGrant, expiresAtMs: 9 } },
      { ...entry, grant: issueGrant(other, sampleGrant) },
    ];
    for (const forgery of forgeries) expect(problemOf(forgery)).toBe("forged");
  });
});

describe("DG1: a grant allows what it says", () => {
  test("access, prefix and expiry are checked", () => {
    const within = (changes: Partial<typeof sampleGrant>): string | undefined =>
      problemOf(sampleEntry(put, { grant: grant(changes) }).entry);
    expect(within({ prefix: "ke", expiresAtMs: 1 })).toBeUndefined();
    expect(within({ access: "read" })).toBe("notGranted");
    expect(within({ prefix: "other" })).toBe("notGranted");
    expect(within({ expiresAtMs: 0 })).toBe("expired");
    const above = sampleEntry({ kind: "deletePrefix" }, { key: "k", grant: grant({ prefix: "key" }) });
    expect(problemOf(above.entry)).toBe("notGranted");
  });

  test("only the document revokes", () => {
    const revocation = { key: SigningKey.generate().id, grant: undefined };
    expect(problemOf(sampleEntry({ kind: "revoke", keepUntilUs: 0 }, revocation).entry)).toBe("notGranted");
  });
});

test("DE1: an entry has one encoding, and a length that it claims is not allocated", () => {
  const { bytes } = sampleEntry(put);
  expect(() => decodeEntry(Buffer.concat([bytes, Buffer.alloc(1)]))).toThrow("trailing");
  expect(() => decodeEntry(Buffer.from("875a40000000", "hex"))).toThrow("canonical");
  expect(() => decodeEntry(Buffer.alloc(limits.entryBytesMax + 1))).toThrow("exceeds");
});

test("DE2, DE6, DG2: refused entries are counted, and leave nothing behind", async () => {
  const nowMs = 1_000_000_000;
  const document = createMemoryDocument({ wallMs: () => nowMs });
  const writer = createMemoryDocument({ ticket: document.createTicket(), wallMs: () => nowMs });
  const { author, grants } = writer.replica.membership;
  const entryAt = (timeUs: number): Uint8Array => {
    const body = { author: author.id, key: `at/${timeUs}`, timeUs, content: put, grant: grants[0] };
    return signEntry(author, document.id, body).bytes;
  };
  const before = document.fingerprint;
  expect(document.replica.accept([sampleEntry(put).bytes, Buffer.from("nothing")])).toBe(0);
  const aheadUs = (nowMs + limits.aheadMsMax) * 1_000 + 1;
  const ahead = Array.from({ length: limits.waitingEntriesMax + 2 }, (_, index) => entryAt(aheadUs + index));
  expect(document.replica.accept(ahead)).toBe(0);
  await document.revoke(author.id, { keepUntilMs: 0 });
  const revoked = document.fingerprint;
  expect(document.replica.accept([entryAt(5)])).toBe(0);
  expect(document.refusals).toEqual({ forged: 1, malformed: 1, tooFarAhead: 2, revoked: 1 });
  expect([document.replica.incoming.waitingCount, document.fingerprint]).toEqual([limits.waitingEntriesMax, revoked]);
  expect(before).not.toBe(revoked);
});
