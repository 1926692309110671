/** Automatic backups and restores on real disks. The simulation has the cases that wait for the heartbeats of a crash. */
import { mkdir, readdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { freePorts, openForTest, scratchDirectory, SECRET } from "./places.ts";

vi.setConfig({ testTimeout: 180_000 });
const PATIENT = { timeout: 60_000 };

async function service() {
  const root = await scratchDirectory();
  const to = join(root, "backups");
  const warnings = [];
  const reasons = [];
  const note = (warning) =>
    void (warning.code?.startsWith("ASPEN_") && warning.message.includes(root) && warnings.push(warning));
  process.on("warning", note);
  onTestFinished(() => void process.off("warning", note));
  const start = (name: string, backups = {}, options = {}) =>
    openForTest({
      directory: join(root, name),
      secret: SECRET,
      backups: { to, ...backups },
      onWaiting: (reason) => reasons.push(reason),
      ...options,
    });
  const files = async (ending = ".backup") => (await readdir(to)).filter((name) => name.endsWith(ending)).sort();
  /** Waits for two new backups, because the first may have begun before the call. */
  const backedUp = async () => {
    for (const _ of [1, 2]) {
      const before = await files().catch(() => []);
      await expect.poll(async () => (await files()).some((name) => !before.includes(name)), PATIENT).toBe(true);
    }
  };
  const expectWait = async (reason: RegExp, backups = {}) => {
    const ending = new AbortController();
    const opening = start("waiting", backups, { signal: ending.signal });
    await expect.poll(() => reasons.at(-1), PATIENT).toMatch(reason);
    ending.abort();
    await expect(opening).rejects.toThrow();
  };
  return { root, to, start, files, backedUp, expectWait, warnings };
}

test("three instances that have lost their disks restore once, and each tells its program", async () => {
  const { start, files, backedUp, warnings } = await service();
  const peers = (await freePorts(3)).map((port) => `127.0.0.1:${port}`);
  const startAll = (name: string) =>
    Promise.all(
      peers.map((listen, n) =>
        start(`${name}-${n}`, { everyMs: 1_000, keep: 2, restore: "latest" }, { listen, peers }),
      ),
    );
  const old = await startAll("old");
  const large = "x".repeat(2_000_000);
  await Promise.all([old[0].put("key", "kept"), old[1].put("large", large), old[2].documents.create("notes")]);
  await backedUp();
  await Promise.all(old.map((aspen) => aspen.close()));
  expect(await files(".serving")).toEqual([]);
  const before = await files();

  const restored = await startAll("new");
  for (const aspen of restored) {
    expect([await aspen.get("key"), (await aspen.get("large")) === large]).toEqual(["kept", true]);
  }
  await expect(restored[0].documents.create("notes")).rejects.toMatchObject({ code: "conflict" });
  const told = {
    code: "ASPEN_RESTORED",
    message: expect.stringContaining(before.at(-1)),
    detail: expect.stringMatching(/^\d{4}-.*Z$/),
  };
  expect(warnings.filter(({ code }) => code === "ASPEN_RESTORED")).toMatchObject([told, told, told]);
  await expect
    .poll(async () => (await files()).filter((name) => before.includes(name)), PATIENT)
    .toEqual([before.at(-1)]);
});

test.each(["segments", "lmdb"])(
  "a node with %s waits for a choice, and passes over only damaged backups",
  async (logStore) => {
    const { to, start, files, backedUp, expectWait, warnings } = await service();
    const damage = async (name: string) => writeFile(join(to, name), (await readFile(join(to, name))).subarray(0, -1));
    const old = await start("old", { everyMs: 1_000 });
    await old.put("key", "kept");
    await backedUp();
    await backedUp();
    await expectWait(/still (be )?running/, { restore: "latest" });
    await old.close();
    await expectWait(/set backups.restore to "latest"; to start empty.*another destination/);
    const newest = (await files()).at(-1);
    await damage(newest);

    const restored = await start("new", { restore: "latest" }, { logStore });
    expect(await restored.get("key")).toBe("kept");
    expect(warnings).toMatchObject([
      { code: "ASPEN_BACKUP", message: expect.stringContaining(newest) },
      { code: "ASPEN_RESTORED" },
    ]);
    await restored.put("key", "newer");
    await restored.close();
    const again = await start("new", { restore: "latest" });
    expect([await again.get("key"), warnings.length]).toEqual(["newer", 2]);
    await again.close();

    for (const name of await files()) await damage(name);
    await expectWait(/no backup in .* is usable/, { restore: "latest" });
    expect(await (await start("empty", { restore: "none" })).get("key")).toBeUndefined();
  },
);

test("instances without a secret restore each other's backups, and one with a secret does not", async () => {
  const { start, backedUp, expectWait } = await service();
  for (const life of [0, 1, 2]) {
    const aspen = await start(`life-${life}`, { everyMs: 1_000, restore: "latest" }, { secret: undefined });
    expect(await aspen.get("life")).toBe(life === 0 ? undefined : `${life - 1}`);
    await aspen.put("life", `${life}`);
    await backedUp();
    await aspen.close();
  }
  await expectWait(/belong to another secret/, { restore: "latest" });
});

test("a store above its quota is backed up, and restored with the same quota", async () => {
  const { start, backedUp } = await service();
  const options = { config: { quotaBytes: 2 ** 20 } };
  // These values fill several parts of a backup, whose memory the restore frees one after the other.
  const values = Array.from({ length: 200 }, (_, n) => `${n},`.padEnd(10_000, `${n}`));
  const first = await start("old", {}, { backups: undefined });
  await Promise.all(values.map((value, n) => first.put(`key/${n}`, value)));
  await first.close();

  const full = await start("old", { everyMs: 1_000 }, options);
  const refusal = { code: "resource_exhausted", retryable: false };
  await vi.waitFor(() => expect(full.put("more", "data")).rejects.toMatchObject(refusal), PATIENT);
  await full.delete("key/0");
  await backedUp();
  await expect(full.put("more", "data")).rejects.toMatchObject(refusal);
  await full.close();

  const restored = await start("new", { restore: "latest" }, options);
  expect(await Promise.all(values.map((_, n) => restored.get(`key/${n}`)))).toEqual(values.with(0, undefined));
});

test("a volume that is not mounted holds up an empty node, but only warns one with data", async () => {
  const { root, start, expectWait, warnings } = await service();
  const to = join(root, "volume", "shop");
  await expectWait(/cannot be used/, { to });
  await (await start("old", {}, { backups: undefined })).close();
  await start("old", { to });
  await expect.poll(() => warnings, PATIENT).toMatchObject([{ code: "ASPEN_BACKUP" }]);
  await mkdir(join(root, "volume"));
  await expect.poll(() => readdir(to), PATIENT).toContainEqual(expect.stringMatching(/\.backup$/));
});

test.each([
  [{ to: undefined }, "backups.to"],
  [{ every: 5 }, "backups.every"],
  [{ everyMs: 60 }, "backups.everyMs"],
  [{ keep: 0 }, "backups.keep"],
  [{ restore: true }, "backups.restore"],
  [{ to: "https://bucket/shop" }, "s3://"],
  [{ to: "s3//bucket/shop" }, "s3://"],
])("open refuses the backups %j", async (backups, text) => {
  const { start } = await service();
  await expect(start("data", backups)).rejects.toMatchObject({
    code: "invalid_request",
    message: expect.stringContaining(text),
  });
});

test("open refuses backups within the data directory", async () => {
  const { root, start } = await service();
  await expect(start("data", { to: join(root, "data", "backups") })).rejects.toThrow(
    "would be lost with the data directory",
  );
});
