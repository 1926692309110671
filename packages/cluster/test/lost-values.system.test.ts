import { SeededRandom } from "@aspenjs/runtime/deterministic";
import type { AspenClient, BackupOptions } from "@aspenjs/client";
import { readBackup } from "@aspenjs/protocol";
import { afterEach, expect, test } from "vitest";
import { DiskCluster } from "./disk-cluster.ts";

const TIMEOUT_MS = 60_000;
const FILM = new SeededRandom(1).bytes(1_100_000);
const LOST = { code: "corrupt", retryable: false };
let cluster: DiskCluster;

afterEach(() => cluster.dispose());

/** Two keys name content that all nodes have lost, and one names content that they have. */
async function loseFilm(...nodeIds: readonly number[]): Promise<AspenClient> {
  cluster = await DiskCluster.form(...nodeIds);
  const { store } = await cluster.connect();
  for (const key of ["a/film", "b/film"]) await store.write({ kind: "set", key, value: FILM });
  for (const nodeId of nodeIds) await cluster.stop(nodeId);
  for (const nodeId of nodeIds) await cluster.loseBlobs(nodeId);
  for (const nodeId of nodeIds) await cluster.start(nodeId);
  const client = await cluster.connect();
  await client.store.write({ kind: "set", key: "song", value: FILM.subarray(1) });
  return client;
}

async function backUp(client: AspenClient, options: BackupOptions = {}) {
  const heads = [];
  for await (const item of readBackup(client.backup(options))) if (item.kind === "head") heads.push(item.head);
  return heads[0];
}

const detailsOf = async (client: AspenClient) => (await client.checkState({ withDetails: true })).details;

test(
  "KLV1: lost content ends reads and backups with its keys, until it is written again",
  { timeout: TIMEOUT_MS },
  async () => {
    const client = await loseFilm(1);
    await cluster.eventually(async () => {
      expect(await detailsOf(client)).toMatchObject({ lostValues: 1, lostKeys: ["a/film", "b/film"] });
    });
    const naming = expect.stringMatching(/"a\/film", "b\/film".+--skip-lost-values/);
    await expect(backUp(client)).rejects.toMatchObject({ ...LOST, message: naming });
    expect(await backUp(client, { skipLostValues: true })).toMatchObject({ keyCount: 3, blobCount: 1 });

    const limited = await cluster.connect(1, { access: "read", keyPrefixes: ["b/"] });
    const namingOne = expect.stringContaining('the key "b/film": it is lost');
    await expect(limited.store.get({ key: "b/film" })).rejects.toMatchObject({ ...LOST, message: namingOne });
    expect(await detailsOf(limited)).toMatchObject({ lostKeys: ["b/film"] });

    await client.store.write({ kind: "set", key: "a/film", value: FILM });
    expect(await detailsOf(client)).toMatchObject({ lostValues: 0 });
    expect(await backUp(client)).toMatchObject({ keyCount: 3, blobCount: 2 });
  },
);

test(
  "KLV1: content is not called lost while a member is away, and deleted keys are forgotten",
  { timeout: TIMEOUT_MS },
  async () => {
    const client = await loseFilm(1, 2, 3);
    await expect(client.store.get({ key: "a/film" })).rejects.toMatchObject(LOST);
    await cluster.stop(3);
    const pinned = await cluster.connect(1);
    await cluster.eventually(async () => {
      // The deadline must exceed the second after which a working node gives a sign.
      await expect(backUp(pinned, { skipLostValues: true, deadlineMs: 3_000 })).rejects.toMatchObject({
        code: "unavailable",
        message: expect.stringMatching(/"a\/film".+away \(3\)/),
      });
    });
    for (const key of ["a/film", "b/film"]) await client.store.write({ kind: "delete", key });
    expect(await backUp(pinned)).toMatchObject({ keyCount: 1, blobCount: 1 });
    expect(await detailsOf(pinned)).toMatchObject({ lostValues: 0 });
  },
);
