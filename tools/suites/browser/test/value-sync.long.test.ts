import { createMemoryBlobStore } from "@aspenjs/blobs/memory";
import { createMemoryDocument } from "@aspenjs/docs-crdt/memory";
import { syncDocument } from "@aspenjs/embedded";
import { expect } from "vitest";
import { browserTest } from "./browser-test.ts";
import { sampleValue } from "./sample-value.ts";
import { createScene, MIB, PATIENCE } from "./sync-scene.ts";

browserTest(
  "large values travel both ways for two tabs, outlive a reload, and are fetched again when damaged",
  async (browsers) => {
    const { site, cluster, remote, untilEqual } = await createScene(browsers, 3);
    const profile = await browsers.profile();
    const left = await profile.open(site);
    const right = await profile.open(site);
    const ticket = await remote.createTicket();
    await Promise.all([left.call("start", ticket), right.call("start", ticket)]);
    const node = await startNodeReplica(await remote.createTicket());
    try {
      await node.notes.put("down", sampleValue(3, 5 * MIB));
      await Promise.all([left.call("putLarge", "up", 4, 6 * MIB + 1), right.call("put", "small", "text")]);
      for (const tab of [left, right]) expect(await tab.call("hasLarge", "down", 3, 5 * MIB)).toBe(true);
      await left.call("whenSynced");
      await untilEqual([left, right, { call: () => Promise.resolve(node.notes.fingerprint) }]);
      await node.notes.waitForContent("up");
      expect(Buffer.compare((await node.notes.read("up")) ?? new Uint8Array(), sampleValue(4, 6 * MIB + 1))).toBe(0);
    } finally {
      await node.sync.close();
    }

    // The other tab sends what a closed one has written.
    profile.goOffline();
    await left.call("put", "last", "words");
    await left.close();
    await right.reload();
    await right.call("start");
    expect([
      await right.call("hasLarge", "down", 3, 5 * MIB),
      await right.call("hasLarge", "up", 4, 6 * MIB + 1),
    ]).toEqual([true, true]);
    await right.call("damageStoredValues");
    await expect(right.call("readText", "up")).rejects.toThrow(/it was damaged/); // DV1
    await profile.goOnline();
    expect(await right.call("hasLarge", "up", 4, 6 * MIB + 1)).toBe(true);
    await expect.poll(async () => (await remote.get("last")) !== undefined, PATIENCE).toBe(true);

    await cluster.client.documents.remove("notes");
    // The member in use may take a few more writes before it closes its replica.
    const stateAfterWrite = () => right.call("put", "too", "late").then(() => right.call("state"));
    await expect
      .poll(stateAfterWrite, { ...PATIENCE, interval: 500 })
      .toEqual({ kind: "failed", message: expect.stringMatching(/was deleted/) });
  },
);

async function startNodeReplica(ticket: string) {
  const notes = createMemoryDocument({ ticket, values: createMemoryBlobStore(), wallMs: Date.now });
  return { notes, sync: await syncDocument(notes) };
}
