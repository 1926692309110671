import { execFile } from "node:child_process";
import { chmod, cp, readFile, rm, stat, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { promisify } from "node:util";
import { expect, test } from "vitest";
import { openForTest, scratchDirectory } from "./places.ts";

const run = promisify(execFile);
const SOURCES = "--conditions=@aspenjs/source";
const isRoot = process.geteuid?.() === 0;

test("EN2: counts, locks and watches of four workers go on while the owner is killed", async () => {
  const files = ["programs/sharing-workers.ts", "../src/index.ts"].map((path) => join(import.meta.dirname, path));
  const { stdout } = await run(process.execPath, [SOURCES, ...files, "2"], {
    cwd: await scratchDirectory(),
    timeout: 280_000,
  });
  expect(JSON.parse(stdout)).toMatchObject({ problems: [], watcherCount: 6 });
}, 300_000);

test("a second open in one process shares the node, and takes it over with its port and its leases", async () => {
  const directory = join(await scratchDirectory(), "long".repeat(50));
  const first = await openForTest({ directory, shared: true, listen: "127.0.0.1:0" });
  const second = await openForTest({ directory, shared: true });
  const lease = await second.lease({ ttlMs: 120_000 });
  await second.put("large", "x".repeat(3_000_000), { lease });
  await expect(openForTest({ directory })).rejects.toMatchObject({
    code: "conflict",
    message: expect.stringContaining("shared: true"),
  });
  await first.close();
  expect(await second.get("large")).toHaveLength(3_000_000);
  expect(JSON.parse(await readFile(join(directory, "node.json"), "utf8")).addresses).toHaveLength(1);
});

test("the command reaches a node that is not shared; a guest and a copy of its directory do not", async () => {
  const root = await scratchDirectory();
  const directory = join(root, "data");
  const aspen = await openForTest({ directory });
  await aspen.put("greeting", "hello");
  const main = join(import.meta.dirname, "../../../apps/cli/src/main.ts");
  const command = (...words) => run(process.execPath, [SOURCES, main, "--data-dir", ...words], { cwd: root });
  expect((await command("data", "kv", "get", "greeting")).stdout).toContain("hello");
  expect((await command("data", "cluster", "status")).stdout).not.toContain("unreachable");
  await command("data", "cluster", "backup", "copy.backup");
  await expect(openForTest({ directory, shared: true })).rejects.toMatchObject({ code: "conflict" });
  await cp(join(directory, "node.address"), join(root, "copy/node.address"));
  await expect(command("copy", "kv", "get", "greeting")).rejects.toThrow("no program has opened copy");

  const socket = (await readFile(join(directory, "node.address"), "utf8")).trim().split(" ").slice(4).join(" ");
  expect((await stat(dirname(socket))).mode & 0o777).toBe(0o700);
  await aspen.close();
  await expect(stat(dirname(socket))).rejects.toMatchObject({ code: "ENOENT" });
});

test("git, file watchers and a volume with a group leave a directory alone, and its files keep their owner", async () => {
  const root = await scratchDirectory();
  const options = { directory: join(root, "data"), listen: "127.0.0.1:0" };
  const modifiedMs = async () => (await stat(join(root, "data/node.json"))).mtimeMs;
  await (await openForTest(options)).close();
  const firstMs = await modifiedMs();
  // A node with iroh writes the first file, and a crash can leave the second.
  for (const name of ["join.ticket", "cluster.secret.new-1-1"]) {
    await writeFile(join(options.directory, name), "", { mode: 0o600 });
  }
  await run("chmod", ["-R", "g+rwX", options.directory]);
  await writeFile(join(root, "data/own.csv"), "");
  const owner = String(isRoot ? 12_345 : process.geteuid());
  await run("chown", ["-R", owner, options.directory]);
  const aspen = await openForTest(options);
  await aspen.put("large", "x".repeat(3_000_000));
  expect(await modifiedMs()).toBe(firstMs);
  expect((await stat(join(root, "data/join.ticket"))).mode & 0o777).toBe(0o600);
  await run("git", ["init", "-q", root]);
  expect((await run("git", ["-C", root, "ls-files", "-o", "--exclude-standard"])).stdout).toBe("data/own.csv\n");
  await aspen.close();
  expect((await run("find", [options.directory, "!", "-uid", owner])).stdout).toBe("");
  await chmod(join(root, "data/identity.json"), 0o644);
  await expect(openForTest(options)).rejects.toMatchObject({ code: "forbidden" });
});

test("writes go on while the program keeps the thread pool of Node.js busy", async () => {
  const options = { cwd: await scratchDirectory(), env: { PATH: process.env["PATH"] }, timeout: 100_000 };
  const { stdout } = await run(
    process.execPath,
    [SOURCES, join(import.meta.dirname, "programs/full-pool.ts")],
    options,
  );
  expect(stdout).toBe("101\n");
}, 120_000);

test("a directory can still be shared after the system has cleaned its temporary files", async () => {
  const options = { directory: await scratchDirectory(), shared: true };
  await (await openForTest(options)).put("key", "value");
  const address = await readFile(join(options.directory, "node.address"), "utf8");
  await rm(dirname(address.trim().split(" ").slice(4).join(" ")), { recursive: true });
  expect(await (await openForTest(options)).get("key")).toBe("value");
}, 60_000);

test("a second open is refused for each option that the running node does not have", async () => {
  const root = await scratchDirectory();
  const options = { directory: join(root, "data"), shared: true };
  const first = await openForTest({ ...options, config: { quotaBytes: 2 ** 30, watchesMax: 50 } });
  for (const [other, name] of [
    [{ backups: { to: join(root, "backups"), restore: "latest" } }, "backups.to, backups.restore"],
    [{ listen: "127.0.0.1:0" }, "listen"],
    [{ allowedOrigins: [] }, "allowedOrigins"],
    [{ secret: "7".repeat(64) }, "secret"],
    [{ config: { quotaBytes: 2 ** 29 } }, "config.quotaBytes"],
    [{ config: { quotaByte: 2 ** 30 } }, "config.quotaByte"],
  ] as const) {
    const message = expect.stringContaining(`other options: ${name}.`);
    await expect(openForTest({ ...options, ...other })).rejects.toMatchObject({ code: "invalid_request", message });
  }
  const secret = await readFile(join(root, "data/cluster.secret"), "utf8");
  const restated = { secret, voter: true, voters: 3, mdns: false, handOverMs: 24_000 };
  const second = await openForTest({ ...options, ...restated, config: { watchesMax: 50, isClockUnreliable: false } });
  await first.close();
  await second.put("key", "value");
  // The node that the second caller has taken over keeps the quota, which that caller has not given.
  expect(await (await openForTest({ ...options, config: { quotaBytes: 2 ** 30 } })).get("key")).toBe("value");
}, 60_000);

test.each([
  [{ voters: 5 }, "options.listen is missing"],
  [{ handOverMs: 2_000, config: { handOverMs: 3_000 } }, "differ"],
  [{ config: { leaseDriftMs: 50, failoverMsMax: 60 } }, "has no effect"],
  [{ config: { quotaByte: 1 } }, "options.config.quotaByte"],
  [{ backups: { to: "copies", every: 1_000 } }, "every"],
])("open refuses %j, which would have no effect", async (options, message) => {
  await expect(openForTest({ directory: await scratchDirectory(), ...options })).rejects.toThrow(message);
});
