import { AspenError } from "@aspenjs/runtime";
import { expect, test } from "vitest";
import { createMemoryDocument } from "../memory/create-memory-document.ts";
import type { DocumentRoom } from "../ports/document-room.ts";
import { synchronize } from "../reconciliation/reconciliation.ts";

test("a replica without room refuses new values of peers and its own, takes deletions, and catches up later", async () => {
  let isFull = false;
  const admit = (): void => {
    if (isFull) throw new AspenError("resource_exhausted", "full");
  };
  const room: DocumentRoom = { admitEntries: admit, admitWrite: async () => admit() };
  const peer = createMemoryDocument();
  const replica = createMemoryDocument({ ticket: peer.createTicket(), room });
  await peer.put("old", "1");
  await replica.put("own", "1");
  await synchronize(peer, replica);

  isFull = true;
  await peer.put("new", "2");
  await peer.delete("old");
  await expect(synchronize(peer, replica)).rejects.toMatchObject({ code: "resource_exhausted" });
  await expect(replica.put("more", "3")).rejects.toMatchObject({ code: "resource_exhausted" });
  await replica.delete("own");
  expect(replica.list()).toEqual([]);

  isFull = false;
  await synchronize(peer, replica);
  expect(await replica.readText("new")).toBe("2");
  expect(replica.fingerprint).toBe(peer.fingerprint);
});
