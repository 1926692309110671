import { expect, test } from "vitest";
import { createMemoryDocument } from "../memory/create-memory-document.ts";
import { mergeReplica } from "./merge-replica.ts";

const values = { add: () => expect.unreachable(), read: () => expect.unreachable() };
const textsOf = (document) =>
  document.list().map(({ key, content }) => `${key}=${Buffer.from(content.value).toString()}`);

function copyOf(document, options = {}) {
  const copy = createMemoryDocument({ keys: document.keys, values, ...options });
  mergeReplica(copy.replica, document.replica);
  return copy;
}

test("a stale replica adds its own changes, and takes back no newer value or deletion", async () => {
  const newer = createMemoryDocument();
  for (const key of ["changed", "deleted", "folder/a"]) await newer.put(key, "old");
  const stale = copyOf(newer);
  await stale.put("own", "stale");
  await newer.put("changed", "new");
  await newer.delete("deleted");
  await newer.deletePrefix("folder/");
  for (const [target, source] of [
    [copyOf(newer), stale],
    [copyOf(stale), newer],
  ]) {
    mergeReplica(target.replica, source.replica);
    expect(textsOf(target)).toEqual(["changed=new", "own=stale"]);
  }
});

test("the entries of a revoked author do not come back", async () => {
  const owner = createMemoryDocument();
  const guest = createMemoryDocument({ ticket: owner.createTicket({ grants: [{ access: "write", prefix: "" }] }) });
  await guest.put("key", "forged");
  const stale = copyOf(owner);
  mergeReplica(stale.replica, guest.replica);
  expect(textsOf(stale)).toEqual(["key=forged"]);
  await owner.revoke(guest.author, { keepUntilMs: 0 });
  mergeReplica(owner.replica, stale.replica);
  mergeReplica(stale.replica, owner.replica);
  expect([textsOf(owner), textsOf(stale)]).toEqual([[], []]);
});

test("a clock that is behind holds no entry back, and the next write wins", async () => {
  const source = createMemoryDocument({ wallMs: () => 2e12 });
  await source.put("key", "old");
  const target = copyOf(source, { wallMs: () => 1e12 });
  expect([textsOf(target), target.replica.clock.latestUs]).toEqual([["key=old"], 2e15]);
  await target.put("key", "new");
  expect(textsOf(target)).toEqual(["key=new"]);
});

test("a large value is missing only if both replicas lack it", async () => {
  const complete = createMemoryDocument({ values });
  const hash = "a".repeat(64);
  await complete.write([{ kind: "blob", key: "film", hash, byteLength: 20_000 }]);
  const lacking = copyOf(complete);
  lacking.replica.setMissing(1, hash, true);
  const third = copyOf(lacking);
  expect(third.replica.set.blobs.missingCount).toBe(1);
  mergeReplica(third.replica, complete.replica);
  mergeReplica(third.replica, lacking.replica);
  expect(third.replica.set.blobs.missingCount).toBe(0);
});
