/** The changes after a full backup, on real disks. A copy of the destination without its signs of life stands for a crash. */
import { cp, mkdir, readdir, readFile, rename, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { freePorts, openForTest, scratchDirectory, SECRET } from "./places.ts";

vi.setConfig({ testTimeout: 180_000 });
const PATIENT = { timeout: 60_000 };
const LARGE = "x".repeat(1_500_000);

async function service() {
  const root = await scratchDirectory();
  await mkdir(join(root, "volume"));
  const to = join(root, "volume", "backups");
  const warnings = [];
  const note = ({ code, message }) => void (message.includes(root) && warnings.push(`${code} ${message}`));
  process.on("warning", note);
  onTestFinished(() => void process.off("warning", note));
  const start = (name: string, backups = {}, options = {}) =>
    openForTest({
      directory: join(root, name),
      secret: SECRET,
      backups: { to, restore: "latest", ...backups },
      ...options,
    });
  const files = async (ending: string) =>
    (await readdir(to).catch(() => [])).filter((name) => name.endsWith(ending)).sort();
  const stored = async (text: string) => {
    const find = async () => {
      for (const name of await files(".changes")) if ((await readFile(join(to, name))).includes(text)) return name;
      return undefined;
    };
    await expect.poll(find, PATIENT).toBeDefined();
    return find();
  };
  const backedUp = () => expect.poll(() => files(".backup"), PATIENT).not.toEqual([]);
  const crash = async () => {
    const copy = join(root, "crashed");
    await cp(to, copy, { recursive: true, filter: (path) => !/aspen\.life-|\.unfinished/.test(path) });
    return copy;
  };
  const problems = () => warnings.filter((each) => each.startsWith("ASPEN_BACKUP"));
  return { root, to, start, files, stored, backedUp, crash, problems };
}

test("a crash keeps transactions, deletions, times to live and large values", async () => {
  const { start, files, stored, backedUp, crash, problems } = await service();
  const old = await start("old");
  await backedUp();
  await old.put("gone", "soon");
  await old.put("scan", LARGE);
  await old.transact((tx) => {
    tx.put("order", "paid", { ttlMs: 3_600_000 });
    tx.add("total", 1);
    tx.delete("gone");
  });
  await old.queue("mails").add("welcome");
  await old.put("last", "the last write");
  await stored("the last write");

  const restored = await start("new", { to: await crash() });
  const values = await Promise.all(["order", "total", "gone"].map((key) => restored.get(key)));
  expect([values, (await restored.get("scan")) === LARGE]).toEqual([["paid", "1", undefined], true]);
  expect(await restored.ttl("order")).toSatisfy((ttlMs) => ttlMs > 3_500_000 && ttlMs <= 3_600_000);
  expect(await new Promise((resolve) => void restored.queue("mails").work(resolve))).toBe("welcome");
  expect([(await files(".backup")).length, problems()]).toEqual([1, []]);
});

test("a service that lives for one write keeps it, and one that writes nothing adds no backup", async () => {
  const { start, files, problems } = await service();
  for (const life of [1, 2, 3]) {
    const aspen = await start(`life-${life}`);
    await aspen.transact((tx) => tx.add("lives", 1));
    await aspen.close();
  }
  const before = await files(".backup");
  for (const life of [4, 5]) {
    const aspen = await start(`life-${life}`);
    expect(await aspen.get("lives")).toBe("3");
    await aspen.close();
  }
  expect([await files(".backup"), problems()]).toEqual([before, []]);
});

test("KAC4: a restored cluster keeps its writes although its first full backup is never complete", async () => {
  const { to, start, files, problems } = await service();
  await (await start("first")).close();
  const [origin] = await files(".backup");
  for (const life of [1, 2, 3]) {
    const aspen = await start(`life-${life}`);
    expect([await aspen.count("orders/"), (await aspen.get(`scans/${life - 1}`))?.length]).toEqual([
      life - 1,
      life === 1 ? undefined : LARGE.length + 1,
    ]);
    await Promise.all([
      aspen.put(`orders/${life}`, "paid", { ttlMs: 3_600_000 }),
      aspen.put(`scans/${life}`, life + LARGE),
    ]);
    await aspen.close();
    for (const name of await files(".backup")) if (name !== origin) await rm(join(to, name));
  }
  expect(problems()).toEqual([]);
});

test("three instances that close at once under load, right after their start, lose no acknowledged write", async () => {
  const { start, problems } = await service();
  const peers = (await freePorts(3)).map((port) => `127.0.0.1:${port}`);
  const acknowledged = [];
  for (const life of [1, 2, 3]) {
    const all = await Promise.all(peers.map((listen, n) => start(`${life}-${n}`, {}, { listen, peers })));
    const lost = [];
    for (const key of acknowledged) if ((await all[0].get(key)) === undefined) lost.push(key);
    expect(lost).toEqual([]);
    const write = (aspen, key, value) => aspen.put(key, value).then(() => acknowledged.push(key));
    await Promise.all(all.map((aspen, n) => write(aspen, `large/${life}/${n}`, `${life}${n}${LARGE}`)));
    const racing = Array.from({ length: 60 }, (_, n) => write(all[n % 3], `small/${life}/${n}`, "paid"));
    await Promise.all([Promise.allSettled(racing), ...all.map((aspen) => aspen.close())]);
  }
  expect([acknowledged.length > 9, problems()]).toEqual([true, []]);
});

test("a restore stops before a damaged file, and says which moment it has reached", async () => {
  const { to, start, stored, backedUp, problems } = await service();
  const old = await start("old");
  await backedUp();
  const names = [];
  for (const text of ["first write", "second write", "third write"]) {
    await old.put("key", text);
    names.push(await stored(text));
  }
  await old.close();
  const bytes = await readFile(join(to, names[1]));
  await writeFile(join(to, names[1]), bytes.with(100, bytes[100] ^ 1));
  expect(await (await start("new")).get("key")).toBe("first write");
  expect(problems()).toEqual([expect.stringMatching(`the restore has ended at 20.*Z: ${names[1]} is damaged`)]);
});

test("a stop waits for a destination that is away, and warns when handOverMs has passed", async () => {
  const { root, start, backedUp, problems } = await service();
  const unmount = () => rename(join(root, "volume"), join(root, "away"));
  const mount = () => rename(join(root, "away"), join(root, "volume"));
  const first = await start("first");
  await backedUp();
  await first.close();

  const patient = await start("first");
  await unmount();
  await patient.put("key", "stored late");
  const closing = patient.close();
  await new Promise((resolve) => setTimeout(resolve, 2_500));
  await mount();
  await closing;
  const lastWords = () => problems().filter((each) => each.includes("this instance stops before"));
  expect(lastWords()).toEqual([]);

  const hasty = await start("second", {}, { handOverMs: 1_000 });
  expect(await hasty.get("key")).toBe("stored late");
  await unmount();
  await hasty.put("key", "not stored");
  await hasty.close();
  await expect.poll(lastWords).toEqual([expect.stringContaining("Keep its disk")]);
});

test("old changes go with their backups", async () => {
  const { start, files, stored } = await service();
  const aspen = await start("old", { everyMs: 1_000, keep: 2 });
  await expect.poll(() => files(".backup"), PATIENT).not.toEqual([]);
  await aspen.put("key", "an early write");
  const name = await stored("an early write");
  await expect.poll(() => files(".changes"), PATIENT).not.toContain(name);
});
