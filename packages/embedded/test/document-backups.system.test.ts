/** Documents that have changed after the last full backup come back when all disks are lost. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readdir, readFile, rm } from "node:fs/promises";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { freePorts, openForTest, scratchDirectory, SECRET } from "./places.ts";

vi.setConfig({ testTimeout: 240_000 });
const PATIENT = { timeout: 90_000, interval: 100 };
const FILM = "film".repeat(50_000);

async function service() {
  const root = await scratchDirectory();
  const to = join(root, "backups");
  const warnings = [];
  const note = ({ code, message }) => void (code === "ASPEN_BACKUP" && warnings.push(message));
  process.on("warning", note);
  onTestFinished(() => void process.off("warning", note));
  let startCount = 0;
  const optionsOf = () => ({
    directory: join(root, `${(startCount += 1)}`),
    secret: SECRET,
    backups: { to, restore: "latest" },
  });
  const files = async (pattern) => (await readdir(to).catch(() => [])).filter((name) => pattern.test(name)).sort();
  const start = (options = {}) => openForTest({ ...optionsOf(), ...options });
  return { to, warnings, optionsOf, files, start };
}

async function textOf(aspen, name, key = "title") {
  const found = await aspen.documents.open(name).get(key);
  return found && Buffer.from(found.value).toString();
}

test("KAD3: three instances that close at once lose no write to a document, life after life", async () => {
  const { start, warnings } = await service();
  const peers = (await freePorts(3)).map((port) => `127.0.0.1:${port}`);
  for (const life of [0, 1, 2]) {
    const all = await Promise.all(peers.map((listen) => start({ listen, peers })));
    if (life === 0) await all[0].documents.create("notes");
    for (let earlier = 0; earlier < life; earlier += 1) {
      const texts = () =>
        Promise.all(["0", "1", "2", "film"].map((key) => textOf(all[0], "notes", `${earlier}/${key}`)));
      await expect.poll(texts, PATIENT).toEqual(["kept", "kept", "kept", FILM + earlier]);
    }
    await Promise.all([
      ...all.map((aspen, at) => aspen.documents.open("notes").put(`${life}/${at}`, "kept")),
      all[1].documents.open("notes").put(`${life}/film`, FILM + life),
    ]);
    await Promise.all(all.map((aspen) => aspen.close()));
  }
  expect(warnings).toEqual([]);
});

test("KAD2: a document outlives kill -9 and the loss of the disk", async () => {
  const { to, optionsOf, files, start } = await service();
  const program = `
    const { open } = await import(${JSON.stringify(new URL("../src/index.ts", import.meta.url).href)});
    const aspen = await open(${JSON.stringify(optionsOf())});
    process.once("message", async () => {
      await aspen.documents.create("notes");
      await aspen.documents.open("notes").put("film", "film".repeat(50_000));
    });
    process.send("ready");`;
  const child = spawn(process.execPath, ["--conditions=@aspenjs/source", "--input-type=module", "-e", program], {
    stdio: ["ignore", "inherit", "inherit", "ipc"],
  });
  onTestFinished(() => void child.kill("SIGKILL"));
  await once(child, "message");
  await expect.poll(() => files(/\.backup$/), PATIENT).toHaveLength(1);
  child.send("write");
  // The receipt of the file follows the creation of the document in the files of changes.
  await vi.waitFor(async () => {
    const [name] = await files(/\.documents$/);
    const changes = await Promise.all((await files(/\.changes$/)).map((each) => readFile(join(to, each), "latin1")));
    expect(name !== undefined && changes.join("").includes(name)).toBe(true);
  }, PATIENT);
  child.kill("SIGKILL");
  await once(child, "exit");
  // This spares the restore its wait for the signs of life to end.
  for (const name of await files(/^aspen\.life/)) await rm(join(to, name));
  expect(await files(/\.backup$/)).toHaveLength(1);
  expect(await textOf(await start(), "notes", "film")).toBe(FILM);
});

test("a restored cluster makes a full backup when a document changes, and not before", async () => {
  const { start, files } = await service();
  const first = await start();
  await first.documents.create("notes");
  await first.documents.open("notes").put("title", "Trees");
  await expect.poll(() => files(/\.documents$/), PATIENT).toHaveLength(1);
  await first.close();
  const before = await files(/\.(backup|documents)$/);

  const second = await start();
  expect(await textOf(second, "notes")).toBe("Trees");
  await second.close();
  expect(await files(/\.(backup|documents)$/)).toEqual(before);

  const third = await start();
  await third.documents.open("notes").put("title", "Forests");
  await expect.poll(async () => (await files(/\.backup$/)).some((name) => !before.includes(name)), PATIENT).toBe(true);
  await third.close();
  expect(await textOf(await start(), "notes")).toBe("Forests");
});

test("KBD2: a removed document does not come back, nor does its content under the same name", async () => {
  const { start, files } = await service();
  const first = await start();
  for (const name of ["removed", "renewed"]) {
    await first.documents.create(name);
    await first.documents.open(name).put("title", "Trees");
  }
  await expect.poll(() => files(/\.documents$/), PATIENT).not.toEqual([]);
  for (const name of ["removed", "renewed"]) await first.documents.remove(name);
  await first.documents.create("renewed");
  await first.close();
  const second = await start();
  expect([await second.documents.list(), await textOf(second, "renewed")]).toMatchObject([
    [{ name: "renewed" }],
    undefined,
  ]);
});

test("DK7: if a file of documents is missing, the restore warns, and imported keys do not go back", async () => {
  const { to, start, files, warnings } = await service();
  const first = await start();
  await first.documents.create("settings", { prefixes: ["app/"] });
  const settings = first.documents.open("settings");
  await settings.write(["app/changed", "app/deleted"].map((key) => ({ kind: "put", key, value: Buffer.from("old") })));
  await expect.poll(() => files(/\.documents$/), PATIENT).toHaveLength(1);
  await settings.put("app/changed", "new");
  await settings.delete("app/deleted");
  await settings.put("app/added", "new");
  const keysOf = (aspen) => Promise.all(["app/changed", "app/deleted", "app/added"].map((key) => aspen.get(key)));
  await expect.poll(() => keysOf(first), PATIENT).toEqual(["new", undefined, "new"]);
  await first.close();
  const newest = (await files(/\.documents$/)).at(-1);
  await rm(join(to, newest));

  const second = await start();
  const transfer = async () => (await second.documents.list())[0].transfer;
  await expect.poll(transfer, PATIENT).toMatchObject({ waitingKeys: 3, problem: expect.stringContaining("is older") });
  expect(warnings).toEqual([expect.stringContaining(`${newest} is missing`)]);
  expect([await keysOf(second), await textOf(second, "settings", "app/changed")]).toEqual([
    ["new", undefined, "new"],
    "old",
  ]);
  await second.documents.open("settings").put("app/changed", "newest");
  await expect.poll(() => keysOf(second), PATIENT).toEqual(["newest", "old", undefined]);
});
