import { mkdir, readFile, rename, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { AspenClient } from "@aspenjs/client";
import { AspenError } from "@aspenjs/runtime";
import { afterEach, describe, expect, test } from "vitest";
import { DiskCluster } from "./disk-cluster.ts";

const FILM = new Uint8Array(50_000).fill(7);
const CONFIG = { blobGraceMs: 1 };
let cluster: DiskCluster;
afterEach(() => cluster.dispose());

async function textOf(client: AspenClient, key: string): Promise<string> {
  return Buffer.from((await client.store.get({ key })).entry?.value ?? []).toString();
}

/** Each damages the file of a stopped node, and returns a function that undoes it. */
const DAMAGES = {
  "is overwritten": async (path: string) => {
    const bytes = await readFile(path);
    await writeFile(path, "damage".repeat(1_000));
    return () => writeFile(path, bytes);
  },
  "is cut in half": async (path: string) => {
    const bytes = await readFile(path);
    await writeFile(path, bytes.subarray(0, bytes.byteLength / 2));
    return () => writeFile(path, bytes);
  },
  "has a flipped bit": async (path: string) => {
    const bytes = await readFile(path);
    const flipped = Buffer.from(bytes);
    for (let at = flipped.indexOf("the first"); at >= 0; at = flipped.indexOf("the first")) flipped[at] ^= 8;
    await writeFile(path, flipped);
    return () => writeFile(path, bytes);
  },
  "cannot be opened": async (path: string) => {
    await rename(path, `${path}.aside`);
    await mkdir(path);
    return async () => {
      await rm(path, { recursive: true });
      await rename(`${path}.aside`, path);
    };
  },
};

describe.each(Object.entries(DAMAGES))("the file of a document %s", (_name, damage) => {
  async function startDamaged() {
    cluster = await DiskCluster.form(1);
    const before = await cluster.connect();
    const { documentId } = await before.documents.create("first", { priority: 1, prefixes: ["app/"] });
    await before.documents.create("second", { priority: 2, prefixes: ["app/"] });
    const [first, second] = [before.documents.open("first"), before.documents.open("second")];
    for (const key of ["app/both", "app/only"]) await first.put(key, "the first");
    await first.put("film", FILM);
    await second.put("app/both", "the second");
    await cluster.eventually(async () => expect(await textOf(before, "app/only")).toBe("the first"));
    await cluster.stop(1);
    const undo = await damage(join(cluster.directory(1), "documents", `${documentId}.sqlite`));
    await cluster.start(1, CONFIG);
    return { client: await cluster.connect(), undo };
  }

  test("a list never leaves it out, and imports keep its keys", async () => {
    const { client } = await startDamaged();
    await client.documents.open("second").put("app/both", "the second again");
    await client.documents.open("second").synchronize();
    // A transfer looks for changes several times in this period.
    for (let round = 0; round < 20; round += 1) {
      const listed = await client.documents.list({ deadlineMs: 1_000 }).catch((error: unknown) => error);
      if (listed instanceof AspenError) expect(listed.message).toContain('"first"');
      else expect(listed).toMatchObject([{ name: "first" }, { name: "second" }]);
      expect([await textOf(client, "app/both"), await textOf(client, "app/only")]).toEqual(["the first", "the first"]);
      await new Promise((resolve) => setTimeout(resolve, 50));
    }
  });

  test("garbage collection keeps its content, and health shows the damage", async () => {
    const { client, undo } = await startDamaged();
    await client.blobs.collect();
    await expect(client.documents.open("first").get("app/only", { deadlineMs: 1_000 })).rejects.toThrow(AspenError);
    await cluster.eventually(async () => {
      const { details } = await client.checkState({ withDetails: true });
      expect(details?.failingTasks).toMatchObject([{ reason: expect.stringContaining('"first"') }]);
    });
    await client.blobs.collect();
    await cluster.stop(1);
    await undo();
    await cluster.start(1, CONFIG);
    const film = await (await cluster.connect()).documents.open("first").get("film");
    expect(Buffer.compare(film?.value ?? Buffer.of(), FILM)).toBe(0);
  });
});
