import type { AcceptanceCase } from "@aspenjs/ports/testing";
import { deepEqual, equal, notEqual } from "@aspenjs/runtime/internal/assertions";
import { SharedDocument, type DocumentOptions } from "../document/shared-document.ts";
import { limits } from "../limits.ts";
import { synchronize } from "../reconciliation/reconciliation.ts";
import type { DocumentStoreSubject } from "./document-store-subject.ts";
import { refusal } from "./refusal.ts";

const MINUTE_MS = 60_000;

async function open(subject: DocumentStoreSubject, name: string, options?: DocumentOptions): Promise<SharedDocument> {
  return new SharedDocument(await subject.open(name), options);
}

const keysOf = (entries: readonly { readonly key: string }[]): readonly string[] => entries.map(({ key }) => key);

export const documentCases: readonly AcceptanceCase<DocumentStoreSubject>[] = [
  {
    name: "DE5: deleting a key or a prefix concerns exactly what was named",
    async run(subject) {
      const document = await open(subject, "deletions");
      for (const key of ["user/1", "user/10", "user/2", "other"]) await document.put(key, key);
      await document.put("user/1", "again");
      equal(await document.readText("user/10"), "user/10");
      await document.delete("user/1");
      deepEqual(keysOf(document.list()), ["other", "user/10", "user/2"]);
      await document.deletePrefix("user/");
      deepEqual(keysOf(document.list()), ["other"]);
      await document.put("user/2", "new");
      deepEqual(keysOf(document.list()), ["other", "user/2"]);
      await document.deletePrefix("", { all: true });
      deepEqual(document.list(), []);
    },
  },
  {
    name: "values are listed by prefix, in pages and in both directions",
    async run(subject) {
      const document = await open(subject, "pages");
      const keys = ["a", "a\0", "a\0b", "a\u0001", "b/1", "b/2", "b/3", "b0", "b😀", "ｃ"];
      for (const key of keys.toReversed()) await document.put(key, key);
      deepEqual(keysOf(document.list()), keys);
      deepEqual(keysOf(document.list({ isDescending: true, limit: 2 })), ["ｃ", "b😀"]);
      deepEqual(keysOf(document.list({ prefix: "b/", after: "b/1" })), ["b/2", "b/3"]);
      deepEqual(keysOf(document.list({ prefix: "b/", after: "b/2", isDescending: true })), ["b/1"]);
      deepEqual(keysOf(document.list({ prefix: "a\0", after: "a\0" })), ["a\0b"]);
      deepEqual(keysOf(document.list({ after: "a", limit: 1 })), ["a\0"]);
      await document.deletePrefix("a\0");
      deepEqual(keysOf(document.list({ prefix: "a" })), ["a", "a\u0001"]);
      await refusal((async () => document.list({ limit: 0 }))(), "invalid_request");
      await refusal((async () => document.entries({ author: "not an id" }))(), "invalid_request");
      await refusal(document.changes({ after: -1 }).next(), "invalid_request");
      await refusal(document.put("", "x"), "invalid_request");
      await refusal(document.put("\0a", "x"), "invalid_request");
      await refusal(document.put("k".repeat(limits.keyBytesMax + 1), "x"), "key_too_large");
      await refusal(document.put("large", new Uint8Array(limits.inlineBytesMax + 1)), "value_too_large");
    },
  },
  {
    name: "DE3, DE4: the last writer wins, and each author keeps its own entries",
    async run(subject) {
      const first = await open(subject, "first");
      const second = await open(subject, "second", { ticket: first.createTicket() });
      await first.put("title", "one");
      await synchronize(second, first);
      await second.put("title", "two");
      await first.put("other", "x");
      await synchronize(first, second);
      equal(await first.readText("title"), "two");
      equal(first.fingerprint, second.fingerprint);
      deepEqual(
        new Set(first.entries({ key: "title" }).map(({ author }) => author)),
        new Set([first.author, second.author]),
      );
      deepEqual(keysOf(second.entries({ author: first.author })), ["other", "title"]);
      await first.delete("title");
      await synchronize(first, second);
      equal(second.get("title"), undefined);
    },
  },
  {
    name: "DS2: a copy that was opened again continues as the same author, with the same entries",
    async run(subject) {
      let nowMs = 0;
      const wallMs = (): number => (nowMs += 1);
      const document = await open(subject, "again", { wallMs });
      const writer = await open(subject, "writer", { ticket: document.createTicket(), wallMs });
      for (let number = 0; number < 200; number += 1) await writer.put(`key/${number}`, `value ${number}`);
      await synchronize(document, writer);
      await document.deletePrefix("key/1");
      await document.revoke(writer.author);
      const { id, author, fingerprint } = document;
      const listed = document.list();
      await document.close();
      await refusal(document.put("a", "b"), "shutting_down");
      const again = await open(subject, "again", { wallMs });
      deepEqual([again.id, again.author, again.fingerprint], [id, author, fingerprint]);
      deepEqual(keysOf(again.list()), keysOf(listed));
      await writer.put("late", "x");
      await synchronize(writer, again);
      deepEqual([again.get("late"), writer.get("late")], [undefined, undefined]);
      await again.put("key/1", "new");
      equal(await again.readText("key/1"), "new");
    },
  },
  {
    name: "subscribers get every change once, from any position on",
    async run(subject) {
      const document = await open(subject, "changes");
      await document.put("a", "1");
      await document.put("b", "1");
      await document.put("a", "2");
      const changes = document.changes();
      const first = await changes.next();
      const second = await changes.next();
      deepEqual([first.value?.entry.key, second.value?.entry.key], ["b", "a"]);
      const third = changes.next();
      await document.put("c", "1");
      equal((await third).value?.entry.key, "c");
      const position = second.value?.position ?? 0;
      const later = await document.changes({ after: position }).next();
      equal(later.value?.entry.key, "c");
      const abort = new AbortController();
      const aborted = document.changes({ after: position + 1, signal: abort.signal }).next();
      abort.abort();
      await refusal(aborted, "timeout");
      const ended = changes.next();
      await document.close();
      equal((await ended).done, true);
    },
  },
  {
    name: "DE6: an entry that is dated far ahead waits, even while the copy is closed",
    async run(subject) {
      let nowMs = 1_000 * MINUTE_MS;
      const document = await open(subject, "waiting", { wallMs: () => nowMs });
      const early = await open(subject, "early", {
        ticket: document.createTicket(),
        wallMs: () => nowMs + 30 * MINUTE_MS,
      });
      await early.put("key", "early");
      await synchronize(early, document);
      equal(document.get("key"), undefined);
      await document.put("key", "late");
      equal(await document.readText("key"), "late");
      await document.close();
      nowMs += 21 * MINUTE_MS;
      const again = await open(subject, "waiting", { wallMs: () => nowMs });
      await again.put("other", "x");
      equal(await again.readText("key"), "early");
      notEqual(again.fingerprint, early.fingerprint);
      await synchronize(again, early);
      equal(again.fingerprint, early.fingerprint);
    },
  },
];
