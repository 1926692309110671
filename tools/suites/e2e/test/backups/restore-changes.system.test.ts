/** The files of changes as an operator meets them in `aspen-node restore`, `aspen backup ls` and `aspen backup verify`. */
import { existsSync } from "node:fs";
import { chmod, chown, cp, mkdir, readdir, readFile, rm, stat, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { expect, test, vi } from "vitest";
import { backupsOf, keysOf, operatorFolder, PATIENT, type Opened } from "./operator.ts";

vi.setConfig({ testTimeout: 240_000 });

/** Returns a time that is later than all earlier writes, and earlier than all later ones. */
async function timeBetween(): Promise<string> {
  await delay(5);
  const time = new Date().toISOString();
  await delay(5);
  return time;
}

async function service(backups = {}) {
  const folder = await operatorFolder();
  const { to, names, openIn } = folder;
  const production = await openIn("production", { backups: { to, ...backups } });
  const verified = (aspen: Opened) => expect.poll(async () => (await backupsOf(aspen))?.ageMs, PATIENT).toBeDefined();
  await verified(production);
  /** Writes a key, and returns the name of the file of changes that has it. */
  const store = async (key: string): Promise<string> => {
    await production.put(`k/${key}`, key);
    const find = async () => {
      const files = await names(".changes");
      const contents = await Promise.all(files.map((name) => readFile(join(to, name))));
      return files.find((_, at) => contents[at]?.includes(`k/${key}`));
    };
    await expect.poll(find, PATIENT).toBeDefined();
    return (await find()) ?? "";
  };
  return { ...folder, production, verified, store };
}

const momentOf = (output: string): string => /^as of: +(\S+);/m.exec(output)?.[1] ?? "";

test("a restore has the changes, counts the restored state, and stops before a file that is unusable", async () => {
  const { root, to, production, store, names, aspen, restore, restored } = await service();
  const first = await store("a");
  const afterFirst = await timeBetween();
  await production.put("gone", "1".repeat(2_000_000));
  const second = await store("b");
  await production.delete("gone");
  await production.put("large", "2".repeat(2_000_000), { ttlMs: 3_600_000 });
  const beforeLast = await timeBetween();
  const last = await store("c");
  await production.close();
  const [backup = ""] = await names(".backup");

  const whole = await restored("backups");
  expect(whole.keys).toEqual(["a", "b", "c"]);
  expect(whole.output).toContain("restored: 4 keys, 0 leases, 1 large values, 0 documents");
  expect(whole.output).not.toContain("warning");
  expect(momentOf(whole.output) > beforeLast).toBe(true);
  // The printed moment includes its change, and a time after the last write is no gap.
  for (const time of [momentOf(whole.output), new Date().toISOString()]) {
    const again = await restored("backups", "--at", time);
    expect(again).toEqual({ keys: whole.keys, output: expect.not.stringContaining("warning") });
  }
  const alone = await restored(`backups/${backup}`);
  expect(alone).toMatchObject({ keys: [], output: expect.stringContaining("changes after this backup were left out") });
  expect((await restored(`backups/${second}`)).keys).toEqual(["a", "b"]);
  const verified = await aspen("backup", "verify", "backups", "-o", "json");
  expect(JSON.parse(verified.output).changes.reaches).toBe(momentOf(whole.output));
  const [row] = JSON.parse((await aspen("backup", "ls", "backups", "-o", "json")).output);
  const fileCount = (await names(".changes")).length;
  expect(row.changes).toMatchObject({ fileCount, reaches: momentOf(whole.output), restoreName: last, gaps: [] });

  const bytes = await readFile(join(to, second));
  const flipped = bytes.map((byte, at) => (at === bytes.length - 100 ? byte ^ 1 : byte));
  for (const content of [flipped, bytes.subarray(0, -1), undefined]) {
    await (content === undefined ? rm(join(to, second)) : writeFile(join(to, second), content));
    const { keys, output } = await restored("backups");
    expect(keys).toEqual(["a"]);
    expect(output).toContain(`warning: the restore has ended at ${momentOf(output)}: `);
    expect(output).toContain(content === undefined ? "is missing" : `${second} is damaged`);
    const errors = expect.stringContaining(`a restore would end at ${momentOf(output)}`);
    expect(await aspen("backup", "verify", "backups")).toMatchObject({ exitCode: 1, errors });
  }
  expect((await aspen("backup", "ls", "backups")).output).toMatch(/a gap between .+; no restore gets past it/);
  for (const name of [backup, first]) expect((await aspen("backup", "verify", `backups/${name}`)).exitCode).toBe(0);
  const beyond = await restored("backups", "--at", beforeLast);
  expect(beyond).toMatchObject({ keys: ["a"], output: expect.stringContaining(`, not at ${beforeLast}: `) });
  expect(momentOf(beyond.output) < afterFirst).toBe(true);
  const unreachable = await restore(`backups/${last}`);
  expect(unreachable).toMatchObject({ exitCode: 1, errors: expect.stringContaining("without a gap") });
  expect(existsSync(join(root, unreachable.directory))).toBe(false);
});

test("--at restores the moment before a wrong deletePrefix, and later automatic restores continue from there", async () => {
  const { root, to, production, verified, names, openIn, aspen, restore, restored } = await service({ everyMs: 1_000 });
  const backedUp = async () => {
    const count = (await names(".backup")).length;
    await expect.poll(async () => (await names(".backup")).length, PATIENT).toBeGreaterThan(count + 1);
  };
  await production.put("k/a", "1");
  const early = await timeBetween();
  await backedUp();
  await production.put("k/b", "2");
  const beforeMistake = await timeBetween();
  await production.deletePrefix("k/");
  await backedUp();
  await production.put("k/late", "3");
  await production.close();
  const backups = await names(".backup");

  expect((await restored("backups")).keys).toEqual(["late"]);
  expect((await restored("backups", "--at", early)).keys).toEqual(["a"]);
  expect((await restored(`backups/${backups[0]}`, "--at", beforeMistake)).keys).toEqual(["a", "b"]);
  const inZone = new Date(Date.parse(beforeMistake) + 3_600_000).toISOString().replace("Z", "+01:00");
  const { output, directory } = await restore("backups", "--at", inZone);
  expect(output).not.toContain("warning");
  expect(output).toContain(`"aspen cluster backup ${to}" waits for that backup`);
  const [, used = ""] = /^from: +.+[/\\](.+)$/m.exec(output) ?? [];
  expect(backups.slice(1, -1)).toContain(used);
  await writeFile(join(to, used), "damaged");
  const passedOver = { keys: ["a", "b"], output: expect.stringContaining(`these are damaged: ${used}`) };
  expect(await restored("backups", "--at", beforeMistake)).toMatchObject(passedOver);

  const repaired = await openIn(directory, { backups: { to } });
  await verified(repaired);
  await repaired.put("k/c", "4");
  await repaired.close();
  await rm(join(root, directory), { recursive: true });
  const again = await openIn("again", { backups: { to, restore: "latest" } });
  expect(await keysOf(again)).toEqual(["a", "b", "c"]);
  await again.close();
  const listed = (await aspen("backup", "ls", "backups", "-o", "raw")).output;
  expect(listed.trim().split("\n").sort()).toEqual(await names(".backup"));
  expect((await restored("backups", "--at", early)).keys).toEqual(["a"]);

  // Without the files of changes, only the next backup shows that something is missing.
  for (const name of await names(".changes")) await rm(join(to, name));
  expect((await restored("backups", "--at", beforeMistake)).output).toContain("no changes are stored from then up to");
});

test("--at refuses what it cannot restore, and leaves no directory", async () => {
  const { root, to, production, names, restore } = await service();
  await production.close();
  const [backup = ""] = await names(".backup");
  await cp(join(to, backup), join(root, "plain.backup"));
  const now = new Date().toISOString();
  const refusals = [
    ["backups", "2020-01-01T00:00Z", 1, "no backup is as old as 2020-01-01T00:00:00.000Z"],
    [`backups/${backup}`, "2020-01-01T00:00Z", 1, "this one was begun at"],
    ["backups", "2999-01-01T00:00Z", 2, "is in the future"],
    ["backups", now.slice(0, -1), 2, "is not a date with a time zone"],
    ["backups", "2026-02-30T00:00Z", 2, "is not a date"],
    ["backups", "", 2, "is not a date"],
    ["plain.backup", now, 2, "--at needs a destination"],
    ["-", now, 2, "--at needs a destination"],
  ] as const;
  for (const [source, time, exitCode, text] of refusals) {
    const ended = await restore(source, "--at", time);
    expect(ended).toMatchObject({ exitCode, errors: expect.stringContaining(text) });
    expect(existsSync(join(root, ended.directory))).toBe(false);
  }
});

test("at a fork, each command that the refusal names restores all changes of one copy", async () => {
  const { root, to, production, store, openIn, aspen, restore, restored } = await service();
  await store("shared");
  await production.close();
  await cp(join(root, "production"), join(root, "copy"), { recursive: true });
  for (const name of ["production", "copy"]) {
    const copy = await openIn(name, { backups: { to } });
    await copy.put(`k/${name}`, "1");
    await copy.close();
  }
  const refused = await restore("backups");
  expect(refused.exitCode).toBe(1);
  const sources = [...refused.errors.matchAll(/"aspen-node restore (\S+) --data-dir DIR"/g)].map(
    ([, source]) => source,
  );
  const choices = await Promise.all(sources.map(async (source = "") => (await restored(source)).keys.join()));
  expect(choices.sort()).toEqual(["copy,shared", "production,shared"]);
  expect(await aspen("backup", "verify", "backups")).toMatchObject({ exitCode: 3 });
  const { output } = await aspen("backup", "ls", "backups");
  for (const source of sources) expect(output).toContain(source);
});

test("between two clusters, ls names the commands that keep their changes", async () => {
  const { to, production, verified, openIn, aspen, restore, restored } = await service();
  await production.put("k/first", "1");
  await production.close();
  const other = await openIn("other", { backups: { to: `${to}-other` } });
  await verified(other);
  await other.put("k/second", "1");
  await other.close();
  await cp(`${to}-other`, to, { recursive: true });
  expect(await restore("backups")).toMatchObject({ exitCode: 1, errors: expect.stringContaining("aspen backup ls") });
  const { output } = await aspen("backup", "ls", "backups");
  const sources = [...output.matchAll(/aspen-node restore (\S+) --data-dir DIR/g)].map(([, source]) => source);
  const choices = await Promise.all(sources.map(async (source = "") => (await restored(source)).keys));
  expect(choices).toEqual([["second"], ["first"]]);
});

test("the commands count and check the files of documents", async () => {
  const { to, production, names, aspen, restore } = await service();
  for (const name of ["notes", "plans"]) await production.documents.create(name);
  await production.documents.open("notes").put("title", "Trees");
  await production.close();
  const files = await names(".documents");
  expect((await restore("backups")).output).toContain("0 large values, 2 documents");
  expect((await aspen("backup", "ls", "backups")).output).toContain(`(${files.length} for documents)`);
  expect(await aspen("backup", "verify", "backups")).toMatchObject({ exitCode: 0 });
  await writeFile(join(to, files[0] ?? ""), "damaged");
  const errors = expect.stringContaining(`a restore would be incomplete: ${files[0]} is damaged`);
  expect(await aspen("backup", "verify", "backups")).toMatchObject({ exitCode: 1, errors });
  expect((await restore("backups")).output).toContain(`warning: ${files[0]} is damaged`);
});

test("a drill pauses the queues that only the changes have, and writes nothing to the destination", async () => {
  const { to, production, openIn, restore } = await service();
  await production.queue("late").add(1);
  await production.queue("resumed").pause();
  await production.queue("resumed").resume();
  await production.close();
  const files = await readdir(to);
  const { output, directory } = await restore("backups", "--pause-queues");
  expect(output).toContain("paused queues: 2;");
  const drill = await openIn(directory, { backups: { to } });
  for (const name of ["late", "resumed"]) expect(await drill.queue(name).isPaused()).toBe(true);
  expect(await drill.queue("late").count("waiting")).toBe(1);
  await expect.poll(async () => (await backupsOf(drill))?.failingTasks, PATIENT).toHaveLength(1);
  await drill.close();
  expect(await readdir(to)).toEqual(files);
});

test.skipIf(process.getuid?.() !== 0)("root restores changes that the node's user may not read", async () => {
  const { root, production, start } = await service();
  await production.put("k/a", "1");
  await production.close();
  const otherId = 65_534;
  await chmod(root, 0o755);
  await mkdir(join(root, "own"));
  await chown(join(root, "own"), otherId, otherId);
  const { output, errors } = await start("restore", "backups", "--data-dir", "own").ended;
  expect(output, errors).toContain("restored: 1 keys");
  for (const name of await readdir(join(root, "own"), { recursive: true })) {
    expect((await stat(join(root, "own", name))).uid).toBe(otherId);
  }
});
