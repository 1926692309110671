/** The log store and the discovery of `open`. `tools/suites/e2e` has the tests on several machines. */
import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { readdirSync } from "node:fs";
import { readFile, rm, writeFile } from "node:fs/promises";
import { createServer } from "node:net";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, onTestFinished, test } from "vitest";
import type { OpenOptions } from "../src/index.ts";
import { freePorts, openForTest, scratchDirectory, SECRET } from "./places.ts";

const run = promisify(execFile);
const SOURCES = "--conditions=@aspenjs/source";
const APPS = join(import.meta.dirname, "../../../apps");
const BACKENDS = {
  lmdb: /node_modules\/@?lmdb\//,
  mdns: /\/mdns-discovery\.ts/,
  libp2pMdns: /@libp2p\/mdns\//,
  dht: /@libp2p\/kad-dht\//,
  gossip: /@libp2p\/gossipsub\//,
};

const aspenNode = (...words: string[]) => run(process.execPath, [SOURCES, join(APPS, "node/src/main.ts"), ...words]);
const hasLmdb = (directory: string): boolean =>
  !readdirSync(join(directory, "log")).some((name) => name.endsWith(".segment"));

async function usedBy(options: Partial<OpenOptions>, wrapper: readonly string[] = []) {
  const all = JSON.stringify({ directory: await scratchDirectory(), callDeadlineMs: 60_000, ...options });
  const [command, ...words] = [
    ...wrapper,
    process.execPath,
    SOURCES,
    join(import.meta.dirname, "programs/used-backends.ts"),
  ];
  // The names of the loaded files tell the backends apart, and the shipped script of the thread is one text.
  const env = { ...process.env, ASPEN_TEST_SCRIPTS: "sources" };
  const { stdout } = await run(command, [...words, all], { env, maxBuffer: 2 ** 24 });
  const { sockets, files } = JSON.parse(stdout) as { sockets: string[]; files: string[] };
  const loaded = Object.entries(BACKENDS).flatMap(([name, path]) =>
    files.some((file) => path.test(file)) ? [name] : [],
  );
  return { sockets, loaded };
}

test("without their options, no backend is loaded, and no port is opened", async () => {
  const off = { mdns: false, libp2pMdns: false, dhtGossip: false, dhtPeers: [], logStore: "segments" } as const;
  for (const options of [{}, off]) expect(await usedBy(options)).toEqual({ sockets: [], loaded: [] });
  expect(await usedBy({ listen: "127.0.0.1:0" })).toEqual({ sockets: ["tcp"], loaded: [] });
});

test.skipIf(process.platform !== "linux" || process.geteuid?.() !== 0)("with their options, all are", async () => {
  const on = { mdns: true, libp2pMdns: true, dht: 0, dhtGossip: true, documentGossip: true, logStore: "lmdb" } as const;
  // No multicast leaves a network namespace that has only a loopback interface.
  const isolated = ["unshare", "--net", "sh", "-c", 'ip link set lo up && exec "$@"', "sh"];
  expect(await usedBy({ ...on, secret: SECRET, voters: 1 }, isolated)).toEqual({
    sockets: ["tcp", "udp"],
    loaded: Object.keys(BACKENDS),
  });
});

test.each([
  ["lmdb", "segments"],
  ["segments", "lmdb"],
] as const)("a directory with %s keeps its store, and is refused with %s", async (logStore, other) => {
  const directory = await scratchDirectory();
  const first = await openForTest({ directory, logStore, shared: true });
  await first.put("greeting", "hello");
  const refusal = {
    code: "invalid_request",
    message: expect.stringContaining(`has the log store ${logStore}, and options.logStore is ${other}`),
  };
  await expect(openForTest({ directory, logStore: other, shared: true })).rejects.toMatchObject(refusal);
  await first.close();
  await expect(openForTest({ directory, logStore: other })).rejects.toMatchObject(refusal);
  const second = await openForTest({ directory, shared: true });
  await expect(openForTest({ directory, logStore: other, shared: true })).rejects.toMatchObject(refusal);
  expect([await second.get("greeting"), hasLmdb(directory)]).toEqual(["hello", logStore === "lmdb"]);
});

test.each(["lmdb", "segments"] as const)(
  "a log in %s is not replaced if identity.json is wrong or lost",
  async (logStore) => {
    const directory = await scratchDirectory();
    const aspen = await openForTest({ directory, logStore });
    await aspen.put("greeting", "hello");
    await aspen.close();
    const path = join(directory, "identity.json");
    const identity = await readFile(path, "utf8");
    await writeFile(
      path,
      JSON.stringify({ ...JSON.parse(identity), logStore: logStore === "lmdb" ? undefined : "lmdb" }),
    );
    await expect(openForTest({ directory })).rejects.toMatchObject({ code: "corrupt" });
    await rm(path);
    for (const wanted of ["lmdb", "segments"] as const) {
      await expect(openForTest({ directory, logStore: wanted })).rejects.toMatchObject({ code: "corrupt" });
    }
    await writeFile(path, identity, { mode: 0o600 });
    expect(await (await openForTest({ directory })).get("greeting")).toBe("hello");
  },
);

test("a log in LMDB moves between the threads of one process, and survives a killed one", async () => {
  const options = { directory: await scratchDirectory(), shared: true };
  const script = `
    const { open } = await import(${JSON.stringify(new URL("../src/index.ts", import.meta.url).href)});
    const aspen = await open({ ...${JSON.stringify(options)}, logStore: "lmdb" });
    console.log(await aspen.counter("calls").add(1));`;
  const child = spawn(process.execPath, [SOURCES, "--input-type=module", "-e", script], {
    stdio: ["ignore", "pipe", "inherit"],
  });
  onTestFinished(() => void child.kill("SIGKILL"));
  await once(child.stdout, "data");
  let aspen = await openForTest(options);
  child.kill("SIGKILL");
  for (let count = 2; count <= 5; count += 1) {
    expect(await aspen.counter("calls").add(1)).toBe(count);
    const next = await openForTest(options);
    await aspen.close();
    aspen = next;
  }
  expect([await aspen.counter("calls").add(1), hasLmdb(options.directory)]).toEqual([6, true]);
});

test("backup, restore, doctor, compact and recover work on a directory with LMDB", async () => {
  const root = await scratchDirectory();
  const [directory, restored, backup] = ["data", "restored", "nightly.backup"].map((name) => join(root, name));
  const aspen = await openForTest({ directory, logStore: "lmdb" });
  await aspen.put("large", "x".repeat(3_000_000));
  await aspen.backup(backup);
  await aspen.put("later", "yes");
  await aspen.close();
  await run(process.execPath, [SOURCES, join(APPS, "cli/src/main.ts"), "doctor", "--data", directory]);
  await aspenNode("compact", "--data-dir", directory);
  await aspenNode("recover", "--new-cluster", "--yes", "--data-dir", directory);
  const secretFile = join(directory, "cluster.secret");
  await aspenNode("restore", backup, "--data-dir", restored, "--secret-file", secretFile, "--log-store", "lmdb");
  for (const [path, later] of [
    [directory, "yes"],
    [restored, undefined],
  ]) {
    const again = await openForTest({ directory: path, logStore: "lmdb" });
    expect([(await again.get("large"))?.length, await again.get("later"), hasLmdb(path)]).toEqual([
      3_000_000,
      later,
      true,
    ]);
  }
});

test("two instances and aspen-node form a cluster by the DHT, and a caller that takes over keeps the options", async () => {
  const [root, ports] = [await scratchDirectory(), await freePorts(3)];
  const dhtOf = (index: number): string => `localhost:${ports[index]}`;
  const instance = (index: number) =>
    openForTest({
      directory: join(root, String(index)),
      shared: true,
      listen: "127.0.0.1:0",
      secret: "5a".repeat(32),
      dht: dhtOf(index),
      dhtPeers: [dhtOf(0)],
      foundingNodes: 3,
      documentGossip: true,
    });
  const flags = [
    "--data-dir",
    join(root, "2"),
    "--listen",
    "127.0.0.1:0",
    "--founding-nodes",
    "3",
    "--exit-with-parent",
  ];
  const words = [SOURCES, join(APPS, "node/src/main.ts"), ...flags, "--dht", dhtOf(2), "--dht-peers", dhtOf(0)];
  const env = { ...process.env, ASPEN_SECRET: "5a".repeat(32) };
  const child = spawn(process.execPath, words, { env, stdio: ["pipe", "ignore", "ignore"] });
  const ended = once(child, "close");
  onTestFinished(async () => void (child.kill("SIGKILL"), await ended));
  const [first, second] = await Promise.all([instance(0), instance(1)]);
  expect((await first.cluster.currentState()).membership.voters).toHaveLength(3);
  const script = await openForTest({ directory: join(root, "0"), shared: true });
  await first.close();
  await script.put("greeting", "hello");
  expect(await second.get("greeting")).toBe("hello");
  await expect(once(createServer().listen(ports[0], "127.0.0.1"), "listening")).rejects.toMatchObject({
    code: "EADDRINUSE",
  });
  // An instance waits for a successor while a member stays that needs it.
  child.kill("SIGKILL");
});

test("an instance says that the port of its DHT is taken", async () => {
  const [port] = await freePorts(1);
  const server = createServer().listen(port, "127.0.0.1");
  onTestFinished(() => void server.close());
  const reasons: string[] = [];
  const ending = new AbortController();
  const opening = openForTest({
    directory: await scratchDirectory(),
    secret: SECRET,
    voters: 3,
    listen: "127.0.0.1:0",
    dht: `127.0.0.1:${port}`,
    signal: ending.signal,
    onWaiting: (reason) => void reasons.push(reason),
  });
  await expect
    .poll(() => reasons.at(-1), { timeout: 120_000 })
    .toContain(`the DHT cannot listen on /ip4/127.0.0.1/tcp/${port}`);
  ending.abort();
  await expect(opening).rejects.toThrow("the DHT cannot listen");
});
