/** `aspen cluster backup DESTINATION` against running clusters. */
import { cp, mkdir, readdir, rename, rm, symlink, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { open } from "@aspenjs/embedded";
import { startFakeS3 } from "@aspenjs/helpers/fake-s3";
import { freePorts } from "@aspenjs/helpers/free-ports";
import { expect, onTestFinished, test, vi } from "vitest";
import { backupsOf, keysOf, operatorFolder, PATIENT } from "./operator.ts";

vi.setConfig({ testTimeout: 240_000 });

async function service(isAutomatic: boolean) {
  const folder = await operatorFolder();
  const production = await folder.openIn("production", isAutomatic ? { backups: { to: folder.to } } : {});
  if (isAutomatic) await expect.poll(async () => (await backupsOf(production))?.ageMs, PATIENT).toBeDefined();
  const backUp = (to: string) => folder.aspen("--data-dir", "production", "cluster", "backup", to, "-o", "raw");
  const backedUp = async (to: string): Promise<string> => {
    const { exitCode, output, errors } = await backUp(to);
    expect(exitCode, errors).toBe(0);
    return output.trim();
  };
  return { ...folder, production, backUp, backedUp };
}

test("the leader backs up to its own destination, by any path, and goes on with its series", async () => {
  const { root, to, production, names, backUp, backedUp, restored } = await service(true);
  await symlink(to, join(root, "link"));
  await production.put("k/a", "1");
  const second = await backedUp("backups");
  await production.put("k/b", "2");
  const third = await backedUp("link");
  const all = await names(".backup");
  expect(all.slice(1)).toEqual([second, third]);
  expect(new Set(all.map((name) => name.split("-")[1])).size).toBe(1);
  expect((await restored(`backups/${second}`)).keys).toEqual(["a"]);
  expect((await restored(`backups/${third}`)).keys).toEqual(["a", "b"]);

  await cp(to, join(root, "copy"), { recursive: true });
  expect(await backUp("copy")).toMatchObject({ exitCode: 3, errors: expect.stringContaining("is only a copy") });
  expect(await names(".backup", join(root, "copy"))).toEqual(all);

  const files = await names(".backup");
  await backedUp("elsewhere/");
  expect((await restored("elsewhere")).keys).toEqual(["a", "b"]);
  expect(await names(".backup")).toEqual(files);
  expect((await backupsOf(production))?.failingTasks).toEqual([]);
});

test("the command works next to the leader and next to a follower", async () => {
  const { to, openIn, names, aspen } = await operatorFolder();
  const peers = (await freePorts(3)).map((port) => `127.0.0.1:${port}`);
  const instances = await Promise.all(peers.map((listen, at) => openIn(`${at}`, { listen, peers, backups: { to } })));
  const made = new Set<string>();
  for (const at of peers.keys()) {
    // The cluster may not have created the directory yet, and without the slash the name would then be that of a file.
    const { output, errors } = await aspen("--data-dir", `${at}`, "cluster", "backup", `${to}/`, "-o", "raw");
    expect(await names(".backup"), errors).toContain(output.trim());
    made.add(output);
  }
  expect(made.size).toBe(3);
  await Promise.all(instances.map((instance) => instance.close()));
});

test("a backup that the leader cannot store fails the command", async () => {
  const { to, backUp, backedUp } = await service(true);
  await rename(to, `${to}-gone`);
  await symlink(`${to}-missing`, to);
  const errors = expect.stringContaining("has failed, and is tried again");
  expect(await backUp("backups/")).toMatchObject({ exitCode: 4, errors });
  await rm(to);
  await rename(`${to}-gone`, to);
  await backedUp("backups");
});

test("a bucket can be the cluster's own destination, or another one", async () => {
  const server = await startFakeS3();
  onTestFinished(async () => {
    vi.unstubAllEnvs();
    await server.stop();
  });
  for (const [name, value] of Object.entries(server.env)) vi.stubEnv(name, value);
  const [own, other] = [`s3://${server.bucket}/own`, `s3://${server.bucket}/other`];
  const { openIn, aspen, restored } = await operatorFolder();
  const production = await openIn("production", { backups: { to: own } });
  await production.put("k/a", "1");
  for (const to of [own, `${other}/`]) {
    const { output, errors } = await aspen("--data-dir", "production", "cluster", "backup", to, "-o", "json");
    expect(output, errors).toContain('"file"');
    expect((await restored(JSON.parse(output).file)).keys).toEqual(["a"]);
  }
  await production.put("k/b", "2");
  await production.close();
  expect((await restored(own)).keys).toEqual(["a", "b"]);
  expect((await restored(other)).keys).toEqual(["a"]);
  expect((await aspen("backup", "verify", own)).output).toContain("intact file");
});

test("KBM1: a cluster without automatic backups gets a series of its secret, but never beside another", async () => {
  const { root, to, production, names, openIn, aspen, backUp, backedUp, restored } = await service(false);
  await mkdir(to);
  await writeFile(join(to, "notes.txt"), "");
  await production.put("k/a", "1");
  const first = await backedUp("backups");
  await production.put("k/b", "2".repeat(2_000_000));
  const second = await backedUp("backups");
  expect((await aspen("backup", "ls", "backups", "-o", "raw")).output).toBe(`${second}\n${first}\n`);
  expect(await aspen("backup", "verify", "backups")).toMatchObject({ exitCode: 0 });
  expect((await restored("backups")).keys).toEqual(["a", "b"]);

  const backups = { to, restore: "latest" } as const;
  const ending = new AbortController();
  const onWaiting = (reason: string) => void (reason.includes("a configured secret") && ending.abort());
  const stranger = open({ directory: join(root, "stranger"), backups, onWaiting, signal: ending.signal });
  await expect(stranger.then((opened) => opened.close())).rejects.toThrow();

  const successor = await openIn("successor", { backups });
  await successor.put("k/c", "3");
  await expect.poll(() => names(".backup"), PATIENT).toHaveLength(3);
  await successor.close();
  const files = await readdir(to);
  expect(await backUp("backups")).toMatchObject({ exitCode: 3, errors: expect.stringContaining("has no backups") });
  expect(await readdir(to)).toEqual(files);
  expect(await keysOf(await openIn("last", { backups }))).toEqual(["a", "b", "c"]);
});
