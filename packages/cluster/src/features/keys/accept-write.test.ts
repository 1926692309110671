import { WRITE_LEVEL_KEY } from "@aspenjs/kv/internal";
import { logCommandCells } from "@aspenjs/protocol/internal";
import { expect, test } from "vitest";
import { mockFunction } from "../../../test/mock-function.ts";
import { BLOB, createWriteDeps, set, setBlob, TICKET } from "../../../test/write-deps.ts";
import { acceptWrite } from "./accept-write.ts";

const SESSION = { sessionId: 1, sequence: 2, acknowledgedThrough: 0 };
const ORDERED = { ...SESSION, after: [1] };
const SCOPED = { ...TICKET, keyPrefixes: ["a/"] };
const GRANT = { kind: "leaseGrant", ttlMs: 5_000 };
const REVOKE = { kind: "leaseRevoke", leaseId: 4 };

async function accept(deps, command, { session, ticket = TICKET, mayShareEntry = false } = {}) {
  const cells = logCommandCells({ action: command, session });
  return acceptWrite(deps, { command, session, cells, ticket, mayShareEntry });
}

test.each([
  { name: "a write to a system key", command: set(WRITE_LEVEL_KEY), code: "invalid_request" },
  { name: "FS1: a write without room", command: set("full"), code: "resource_exhausted" },
  { name: "FS1: a large value without room", command: setBlob("full"), code: "resource_exhausted" },
  {
    name: "a reference on a node without blobs",
    command: setBlob("a"),
    parts: { largeValues: undefined },
    code: "invalid_request",
  },
])("$name is rejected, and does not reach the log", async ({ command, parts, code }) => {
  const { deps, proposed } = createWriteDeps();
  await expect(accept({ ...deps, ...parts }, command)).rejects.toMatchObject({ code });
  expect(proposed).toEqual([]);
});

test.each([
  { name: "without a session", mayShareEntry: false },
  { name: "with a session", session: SESSION, mayShareEntry: false },
  { name: "with an order", session: ORDERED, mayShareEntry: false },
  { name: "of a batch", session: ORDERED, mayShareEntry: true },
])("a write $name is charged and proposed at once, as it arrived", async ({ session, mayShareEntry }) => {
  const { deps, proposed, admitted } = createWriteDeps();
  const command = set("a");
  const result = accept(deps, command, { session, mayShareEntry });
  expect(proposed).toEqual([{ names: ["a"], command, action: command, session, mayShareEntry }]);
  expect(admitted).toEqual([["a", logCommandCells({ action: command, session }).byteLength]]);
  expect(await result).toBe("a");
});

test("a large value is proposed only when its blobs are safe", async () => {
  const { deps, proposed } = createWriteDeps();
  deps.largeValues.write = mockFunction(async () => "not proposed");
  expect([await accept(deps, setBlob("a")), proposed]).toEqual(["not proposed", []]);
  const [[blobs, ticket, propose]] = deps.largeValues.write.mock.calls;
  expect([blobs, ticket, await propose()]).toEqual([[BLOB], TICKET, "a"]);
});

/** Lease 4 has a key that the ticket with prefixes does not cover. */
function withForeignLease() {
  const scene = createWriteDeps();
  const { state } = scene.deps;
  state.machine.lease = (leaseId) => (leaseId === 4 ? { leaseId } : undefined);
  state.machine.leaseKeys = () => ({ keyCount: 1, keys: ["b/1"] });
  state.freshen = async () => state.machine;
  return scene;
}

test.each([
  ["set", set("a/1"), set("a/1")],
  ["grant", GRANT, GRANT],
])("a %s by a ticket with prefixes reaches only its own session", async (_name, command, action) => {
  for (const session of [SESSION, undefined]) {
    const { deps, proposed } = withForeignLease();
    await accept(deps, command, { session, ticket: SCOPED });
    expect(proposed).toMatchObject([{ action, session: session && { ...session, sessionId: 101 } }]);
  }
});

test.each([
  ["a set under a foreign lease", { ...set("a/1"), leaseId: 4 }],
  ["the revocation of a foreign lease", REVOKE],
])("KA2: %s is forbidden, and is not proposed", async (_name, command) => {
  const { deps, proposed } = withForeignLease();
  await expect(accept(deps, command, { session: SESSION, ticket: SCOPED })).rejects.toMatchObject({
    code: "forbidden",
  });
  expect(proposed).toEqual([]);
});

test("KA3: a lease that a ticket with prefixes is granted gets an owner", async () => {
  const { deps } = createWriteDeps();
  deps.state.propose = mockFunction(async () => ({ kind: "written", result: { kind: "leaseGrant", leaseId: 4 } }));
  await accept(deps, GRANT, { ticket: SCOPED });
  expect(deps.state.propose.mock.calls.map(([action]) => action)).toMatchObject([GRANT, { success: [{ leaseId: 4 }] }]);
});

test("KA3: a ticket for all keys deletes the owner of a lease before it revokes the lease", async () => {
  const { deps, proposed } = createWriteDeps();
  deps.state.machine.get = () => ({});
  await accept(deps, REVOKE);
  expect(proposed).toMatchObject([{ action: { kind: "delete" } }, { action: REVOKE }]);
});
