/** Each way of copying a state must carry over the deadlines of its keys. */
import { prepareRecovery, restoreBackup } from "@aspenjs/data-directory/fs";
import { expect, onTestFinished, test } from "vitest";
import type { AspenNode } from "../src/node/aspen-node.ts";
import { DiskCluster } from "./disk-cluster.ts";

const value = new Uint8Array(1);
const range = { kind: "prefix", prefix: "" } as const;
const SHORT_MS = 1_000;
const HOUR_MS = 3_600_000;

test("keys with a time to live end after a snapshot installation, a recovery and a restore", async () => {
  const cluster = await DiskCluster.form(1);
  onTestFinished(() => cluster.dispose());
  const client = await cluster.connect();
  const success = Array.from({ length: 40 }, (_, number) => {
    return { kind: "set", key: `long/${number}`, value, ttlMs: HOUR_MS } as const;
  });
  await client.store.write({ kind: "transaction", compares: [], success, failure: [] });
  await client.store.write({ kind: "set", key: "plain", value });
  await client.store.write({ kind: "set", key: "short", value, ttlMs: SHORT_MS });
  await restoreBackup({ directory: cluster.directory(2), source: client.backup(), nodeId: 2 });
  await client.close();
  await cluster.stop(1);
  await (await prepareRecovery({ directory: cluster.directory(1) })).commit();

  const expectExpiry = async ({ store }: AspenNode): Promise<void> => {
    await cluster.eventually(async () => expect((await store.get({ key: "short" })).entry).toBeUndefined());
    expect((await store.scan({ range })).count).toBe(41);
    const { entries } = await store.scan({ range: { kind: "prefix", prefix: "long/" } });
    expect(entries.map(({ expiry }) => expiry?.ttlMs)).toEqual(success.map(({ ttlMs }) => ttlMs));
  };
  await expectExpiry(await cluster.start(1));
  await cluster.stop(1);

  // The log of a restored node is empty, so a learner gets a snapshot.
  const [restored, joined] = await Promise.all([cluster.start(2), cluster.start(3)]);
  await cluster.eventually(() => restored.controller.addLearner(joined.record, { waitForCatchUp: true }));
  await cluster.logged(3, "installed snapshot");
  await (await cluster.connect()).cluster.changeMembership([3]);
  await expectExpiry(joined);
});
