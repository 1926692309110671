/** Automatic backups as an operator meets them: the settings of `aspen-node`, its restores, and a drill. */
import { existsSync } from "node:fs";
import { readdir, readFile, rename, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { coordinate, open } from "@aspenjs/embedded";
import { freePorts } from "@aspenjs/helpers/free-ports";
import { expect, onTestFinished, test, vi } from "vitest";
import { createProgramFolder, expectSuccess } from "../../../../apps/node/test/node-program.ts";
import { requireCommand } from "../../../support/helpers/run-command.ts";

vi.setConfig({ testTimeout: 180_000 });
const PATIENT = { timeout: 60_000 };
const SECRET = "5e".repeat(32);
const ASPEN = fileURLToPath(new URL("../../../../apps/cli/src/main.ts", import.meta.url));

async function service() {
  const { root, start } = await createProgramFolder();
  const to = join(root, "backups");
  await writeFile(join(root, "secret"), SECRET, { mode: 0o600 });
  const openIn = async (name: string, options = {}) => {
    const aspen = await open({ directory: join(root, name), secret: SECRET, ...options });
    onTestFinished(() => aspen.close());
    return aspen;
  };
  const production = await openIn("production", { backups: { to, everyMs: 1_000, keep: 1_000 } });
  await production.put("a", "1");
  const names = async () => (existsSync(to) ? await readdir(to) : []).filter((name) => name.endsWith(".backup")).sort();
  /** Waits for two new backups, because the first may have begun before the call. */
  const backedUp = async () => {
    const count = (await names()).length;
    await expect.poll(async () => (await names()).length, PATIENT).toBeGreaterThan(count + 1);
  };
  const node = (...words: string[]) => start(...words, "--secret-file", "secret");
  return { root, to, start, node, openIn, production, names, backedUp };
}

type Opened = Awaited<ReturnType<typeof open>>;

const detailsOf = async (aspen: Opened) => (await aspen.checkState({ withDetails: true })).details;

test.each([
  ["peers", []],
  ["founding-nodes", ["--founding-nodes", "3"]],
])("empty nodes with %s restore once, and all vote afterwards", async (_name, flags) => {
  const { root, node, openIn, production, backedUp } = await service();
  await backedUp();
  await production.close();
  const peers = (await freePorts(3)).map((port) => `127.0.0.1:${port}`);
  const shared = [...flags, "--peers", peers.join(), "--backups-to", "backups", "--backups-restore", "latest"];
  const nodes = peers.map((listen, n) =>
    node("--data-dir", `${n}`, "--listen", listen, "--ready-file", `ready-${n}`, ...shared),
  );
  await expect.poll(() => peers.every((_, n) => existsSync(join(root, `ready-${n}`))), PATIENT).toBe(true);
  const [port] = await freePorts(1);
  if (flags.length > 0) await Promise.any(nodes.map((each) => each.logged("the founding nodes vote again")));
  const joined = await openIn("joined", { listen: `127.0.0.1:${port}`, peers: [...peers, `127.0.0.1:${port}`] });
  expect(await joined.get("a")).toBe("1");
  const { clusterId, membership } = await joined.cluster.currentState();
  for (const n of peers.keys()) {
    const file = JSON.parse(await readFile(join(root, `${n}`, "node.json"), "utf8"));
    expect(file.clusterId).toBe(clusterId);
    expect(membership.voters).toContain(Number(file.nodeId));
    expect(membership.nodes.map(({ peerId }) => peerId)).toContain(file.peerId);
  }
  await joined.close();
  for (const { child } of nodes) child.kill("SIGTERM");
  await Promise.all(nodes.map(expectSuccess));
  const logs = await Promise.all(nodes.map(async ({ ended }) => (await ended).errors));
  expect(logs.map((log) => log.match(/"node stopped"/g)?.length ?? 0).sort((one, other) => one - other)).toEqual([
    1, 1, 2,
  ]);
  expect((await readdir(root)).filter((name) => name.startsWith("ready"))).toEqual([]);
});

test("a drill runs no job until its queues are resumed, and leaves no file at production's destination", async () => {
  const { to, node, openIn, production, backedUp } = await service();
  const queuesOf = (aspen: Opened) => ({
    waiting: aspen.queue("waiting"),
    scheduled: aspen.queue("scheduled"),
    sleeping: aspen.queue("sleeping"),
    active: aspen.queue("active"),
    paused: aspen.queue("paused"),
    nested: coordinate(aspen.namespace("users/ada"), { prefix: "own-" }).queue("a/b"),
  });
  const queues = queuesOf(production);
  for (const name of ["waiting", "sleeping", "active", "paused", "nested"] as const) await queues[name].add(1);
  await queues.paused.pause();
  await queues.scheduled.schedule("often", { everyMs: 1_000 }, 1);
  const release = Promise.withResolvers<void>();
  onTestFinished(() => release.resolve());
  queues.active.work(() => release.promise, { ttlMs: 3_000 });
  queues.sleeping.work((_job, { sleep }) => sleep("rest", 3_600_000), { ttlMs: 3_000 });
  await expect
    .poll(() => Promise.all([queues.active.count("active"), queues.sleeping.count("delayed")]), PATIENT)
    .toEqual([1, 1]);
  await backedUp();

  const { output, errors } = await node("restore", "backups", "--data-dir", "drill", "--pause-queues").ended;
  expect(output, errors).toMatch(/^as of: +\d{4}-.+paused queues: 6;.+may still run\. Its jobs would run twice/ms);
  expect(output.split("\n")).toEqual(expect.arrayContaining(["  waiting", '  a/b, with --prefix "users/ada/own-"']));
  release.resolve();
  await production.close();
  const drill = await openIn("drill", { backups: { to, everyMs: 1_000 } });
  const restored = queuesOf(drill);
  const ran = new Set<string>();
  for (const [name, queue] of Object.entries(restored)) queue.work(() => void ran.add(name));
  const failing = async () => (await detailsOf(drill))?.backups?.failingTasks;
  await expect.poll(failing, PATIENT).toMatchObject([{ reason: expect.stringContaining("writes nothing there") }]);
  await expect.poll(() => restored.active.count("waiting"), PATIENT).toBe(1);
  expect([...ran]).toEqual([]);
  for (const queue of Object.values(restored)) {
    expect(await queue.isPaused()).toBe(true);
    await queue.resume();
  }
  await expect
    .poll(() => [...ran], PATIENT)
    .toEqual(expect.arrayContaining(["waiting", "scheduled", "active", "paused", "nested"]));
  expect(new Set((await readdir(to)).map((name) => name.split(/[-.]/)[1])).size).toBe(1);
});

/** Returns why an empty instance with this secret waits, once it names a command. */
async function reasonToWait(directory: string, to: string, secret: string | undefined): Promise<string> {
  const ending = new AbortController();
  const onWaiting = (reason: string) => void (reason.includes("aspen-node restore") && ending.abort(reason));
  const opening = open({ directory, secret, backups: { to, restore: "latest" }, onWaiting, signal: ending.signal });
  await expect(opening.then((aspen) => aspen.close())).rejects.toThrow();
  return ending.signal.reason;
}

test.each([
  ["another secret", "s".repeat(40)],
  ["no secret", undefined],
])("an instance with %s waits, and the command that it names restores the backup", async (_name, secret) => {
  const { root, to, start, openIn, production, names, backedUp } = await service();
  await backedUp();
  await production.close();
  // A start without the option does not open the series to other instances without one.
  await (await openIn("production", { secret: undefined, backups: { to, keep: 1_000 } })).close();
  const before = await names();
  const reason = await reasonToWait(join(root, "staging"), to, secret);
  const [, source = "", flag = ""] = /"aspen-node restore (.+) (--data-dir) DIR"/.exec(reason) ?? [];
  await rename(join(root, "staging"), join(root, "aside"));
  await expectSuccess(start("restore", source, flag, "staging"));
  const staging = await openIn("staging", { secret, backups: { to, everyMs: 1_000, keep: 1 } });
  expect(await staging.get("a")).toBe("1");
  await staging.put("a", "staged");
  for (const _ of [1, 2]) {
    const known = await names();
    await expect.poll(async () => (await names()).some((name) => !known.includes(name)), PATIENT).toBe(true);
  }
  await staging.close();
  expect(await names()).toEqual(expect.arrayContaining(before));

  await expectSuccess(start("restore", to, "--data-dir", "by-command", "--secret-file", "secret"));
  expect(await (await openIn("by-command")).get("a")).toBe("1");
  const backups = { to, restore: "latest" };
  expect(await (await openIn("new-production", { backups })).get("a")).toBe("1");
  expect(await (await openIn("new-staging", { secret, backups })).get("a")).toBe("staged");
});

test("the new secret of a rotation restores an earlier backup, and the retired one does not", async () => {
  const { root, to, node, openIn, production, backedUp } = await service();
  await backedUp();
  await production.close();
  const [port] = await freePorts(1);
  const listen = `127.0.0.1:${port}`;
  const rotating = await openIn("production", { listen, peers: [listen], backups: { to } });
  const words = ["--data-dir", join(root, "production"), "cluster", "rotate-secret", "--finish-after", "1s"];
  await requireCommand(process.execPath, ["--conditions=@aspenjs/source", ASPEN, ...words]);
  await rotating.close();
  const { secrets } = JSON.parse(await readFile(join(root, "production", "secrets.json"), "utf8"));

  expect(await reasonToWait(join(root, "outdated"), to, SECRET)).toContain("has retired the secret");
  const refused = await node("restore", to, "--data-dir", "refused").ended;
  expect(refused).toMatchObject({ exitCode: 1, errors: expect.stringContaining("has retired this secret") });
  const secret = secrets.find((each: string) => each !== SECRET);
  expect(await (await openIn("new", { secret, backups: { to, restore: "latest" } })).get("a")).toBe("1");
});

test("a failing destination is no fault of the node, and a restore passes over damage", async () => {
  const { root, to, node, openIn, production, names, backedUp } = await service();
  await backedUp();
  await production.close();
  const latest = (await names()).at(-1) ?? "";
  await writeFile(join(to, latest), (await readFile(join(to, latest))).subarray(0, -1));
  const files = await readdir(to);
  const [passed, named] = await Promise.all([
    node("restore", "backups", "--data-dir", "passed").ended,
    node("restore", `backups/${latest}`, "--data-dir", "named").ended,
  ]);
  expect(passed).toMatchObject({ exitCode: 0, output: expect.stringContaining(`these are damaged: ${latest}\n`) });
  expect(passed.output).not.toContain("may still run");
  expect(named).toMatchObject({ exitCode: 1, errors: expect.stringContaining("corrupt") });
  expect(existsSync(join(root, "named"))).toBe(false);
  expect(await readdir(to)).toEqual(files);
  expect(await detailsOf(await openIn("passed"))).not.toHaveProperty("backups");

  await rename(to, `${to}-gone`);
  await writeFile(to, "");
  const again = await openIn("production", { backups: { to } });
  await expect.poll(async () => (await detailsOf(again))?.backups?.failingTasks, PATIENT).toHaveLength(2);
  const details = await detailsOf(again);
  expect(details?.backups).toMatchObject({ everyMs: 3_600_000, ageMs: expect.any(Number) });
  // The health check of every release counts these as faults.
  expect(details?.failingTasks).toBeUndefined();
  await again.close();
  const flags = ["--data-dir", "production", "--listen", "127.0.0.1:0", "--ready-file", "ready", "--backups-to", to];
  const errors = expect.stringContaining("backups-restore has no effect");
  expect(await node(...flags, "--backups-restore", "latest").ended).toMatchObject({ exitCode: 2, errors });
  const alone = node(...flags);
  for (const text of ["has failed, and is tried again", "the node is ready"]) {
    await alone.logged(text);
  }
});
