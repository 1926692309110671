/** Makes the checks of `ignored-input.test.ts` on the clients that start at their first call. */
import { expect, test } from "vitest";
import { connectLazily, openLazily } from "../src/index.ts";
import { Explorer } from "./handle-explorer.ts";
import { MAY_BE_EMPTY } from "./handle-kinds.ts";
import { openForTest, scratchDirectory } from "./places.ts";

async function expectNothingIgnored(client: object, kind: string): Promise<void> {
  const explorer = new Explorer();
  await explorer.explore(client, kind);
  expect.soft([...explorer.faults]).toEqual([]);
  expect.soft([...explorer.acceptedEmpty.difference(new Set(Object.values(MAY_BE_EMPTY).flat()))]).toEqual([]);
  expect.soft([...explorer.reachedKinds]).toEqual(expect.arrayContaining([kind, "namespace of a client", "document"]));
}

test("no handle of openLazily ignores an unknown field, an empty list or an empty prefix", async () => {
  await using aspen = openLazily({ directory: await scratchDirectory() });
  await expectNothingIgnored(aspen, "lazy client with a node");
}, 240_000);

test("no handle of connectLazily ignores an unknown field, an empty list or an empty prefix", async () => {
  const node = await openForTest({ directory: await scratchDirectory(), listen: "127.0.0.1:0" });
  await using aspen = connectLazily(await node.issueTicket({ access: "admin" }));
  await expectNothingIgnored(aspen, "lazy client");
}, 240_000);

test("an unknown option of a lazy client fails its first call", async () => {
  const unknown = { unknownField: 1 };
  const refusal = { code: "invalid_request", message: expect.stringContaining("unknownField") };
  await using opened = openLazily({ directory: await scratchDirectory(), ...unknown });
  await using connected = connectLazily({ deadlineMs: 1_000, ...unknown });
  for (const aspen of [opened, connected]) await expect(aspen.get("a")).rejects.toMatchObject(refusal);
});

test("revoking the ticket of another cluster fails, because the ticket stays valid there", async () => {
  await using lazy = openLazily({ directory: await scratchDirectory() });
  const other = await openForTest({ directory: await scratchDirectory() });
  const ticket = await other.issueTicket({ access: "read" });
  await expect(lazy.revokeTicket(ticket)).rejects.toMatchObject({ code: "invalid_request" });
  expect(await other.revokeTicket(ticket)).toBe(1);
  await lazy.revokeTicket(await lazy.issueTicket({ access: "read" }));
});
