import { expect, test } from "vitest";
import { openMemory } from "../src/index.ts";

const INVALID = { code: "invalid_request" };

test.each([
  ["an empty list of prefixes", []],
  ["an empty prefix", ["teams/red/", ""]],
  ["a prefix that ends in a digit", ["users/1"]],
])("issueTicket rejects %s", async (_, keyPrefixes) => {
  await using aspen = await openMemory();
  await expect(aspen.issueTicket({ access: "write", keyPrefixes })).rejects.toMatchObject(INVALID);
});

test("the ticket of user 1 does not read the keys of user 17", async () => {
  await using aspen = await openMemory();
  await aspen.put("users/17/card", "4242");
  const user = await aspen.connect({ ticket: await aspen.issueTicket({ access: "read", keyPrefixes: ["users/1/"] }) });
  await expect(user.get("users/17/card")).rejects.toMatchObject({ code: "forbidden" });
});

test("a grant of a document cannot have a prefix that ends in a digit", async () => {
  await using aspen = await openMemory();
  const notes = await aspen.documents.ensure("notes");
  await expect(notes.createTicket({ grants: [{ access: "read", prefix: "users/1" }] })).rejects.toMatchObject(INVALID);
});
