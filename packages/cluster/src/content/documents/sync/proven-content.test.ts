import { AspenError } from "@aspenjs/runtime";
import { expect, test } from "vitest";
import { provenExchange } from "./proven-content.ts";

/** The members that reject the question whether they have the content, and their errors. */
const ERRORS = {
  strict: new AspenError("invalid_request", "the prefix is not valid"),
};

async function hasDocumentContent(peerId) {
  if (peerId in ERRORS) return Promise.reject(ERRORS[peerId]);
  return peerId === "dead" ? new Promise(() => {}) : peerId !== "behind";
}

/** Fetches the content of the only entry from these members. `dead` never responds, and `damaged` cannot send. */
function fetchFrom(members, author) {
  const set = {
    blobs: { idsOf: () => ["id"], isMissing: () => true },
    headOf: () => ({ position: 1 }),
    read: () => ({ entry: { key: "key", author } }),
  };
  const fetch = async (_hash, { providers }) => {
    const source = providers.find(({ peerId }) => peerId !== "damaged");
    if (source === undefined) throw new AspenError("corrupt", "damaged");
    return source.peerId;
  };
  return provenExchange({
    exchange: { fetch },
    directory: { isMember: () => true },
    peers: { hasDocumentContent },
    find: () => ({ id: "document", isOwner: true, author: "cluster", replica: { set } }),
  }).fetch("hash", { namedBy: { document: "document", author }, providers: members.map((peerId) => ({ peerId })) });
}

test.each(["cluster", "visitor"])("DP3: a value of the %s waits for no dead or damaged member", async (author) => {
  expect(await fetchFrom(["dead", "behind", "writer"], author)).toBe("writer");
  expect(await fetchFrom(["damaged", "writer"], author)).toBe("writer");
});

test("KTK4: a visitor's value that no member has is not taken from the store", async () => {
  await expect(fetchFrom(["behind"], "visitor")).rejects.toMatchObject({ code: "unavailable" });
});

test("KTK4: a member that responds with a validation error does not vouch for a visitor's value", async () => {
  await expect(fetchFrom(["strict"], "visitor")).rejects.toMatchObject({ code: "unavailable" });
});
