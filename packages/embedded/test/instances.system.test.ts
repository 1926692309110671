import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFile, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { expect, onTestFinished, test } from "vitest";
import { connect, type OpenOptions } from "../src/index.ts";
import { freePorts, openForTest, scratchDirectory, SECRET } from "./places.ts";

const NODE_PROGRAM = join(import.meta.dirname, "../../../apps/node/src/main.ts");

function startProcess(...words: readonly string[]) {
  const child = spawn(process.execPath, ["--conditions=@aspenjs/source", ...words], {
    stdio: ["pipe", "pipe", "ignore"],
  });
  const ended = once(child, "exit");
  const kill = async (): Promise<void> => void (child.kill("SIGKILL"), await ended);
  onTestFinished(kill);
  return { child, ended, kill };
}

function startInstance(options: OpenOptions) {
  const instance = startProcess(join(import.meta.dirname, "programs/instance.ts"), JSON.stringify(options));
  const lines = createInterface(instance.child.stdout)[Symbol.asyncIterator]();
  const write = async (key: string) => {
    instance.child.stdin.write(`${key}\n`);
    return JSON.parse(String((await lines.next()).value)) as { keys: number; voters: number; leader: string };
  };
  return { ...instance, write };
}

async function threePlaces() {
  const root = await scratchDirectory();
  const ports = await freePorts(3);
  const peers = ports.map((port) => `127.0.0.1:${port}`);
  const optionsOf = (index: number) => ({
    directory: join(root, String(index)),
    listen: peers[index],
    peers,
    secret: SECRET,
  });
  return { ports, peers, optionsOf };
}

test("three instances survive kill -9 of the leader, the loss of its directory, and a restart of two", async () => {
  const { ports, optionsOf } = await threePlaces();
  const instances = ports.map((_port, index) => startInstance(optionsOf(index)));
  const [first] = await Promise.all(instances.map((instance, index) => instance.write(`first ${index}`)));
  const leader = ports.findIndex((port) => first?.leader.includes(`/tcp/${port}/`));
  const others = [0, 1, 2].filter((index) => index !== leader);
  await instances[leader]?.kill();
  for (const index of others) await instances[index]?.write(`second ${index}`);

  await rm(optionsOf(leader).directory, { recursive: true });
  instances[leader] = startInstance(optionsOf(leader));
  expect(await instances[leader].write("third")).toMatchObject({ keys: 6, voters: 3 });

  await Promise.all(instances.map((instance) => instance.kill()));
  const restarted = [leader, others[0] ?? 0].map((index) => startInstance(optionsOf(index)));
  for (const instance of restarted) expect(await instance.write("fourth")).toMatchObject({ keys: 7, voters: 3 });
  for (const { child } of restarted) child.stdin.end();
  for (const { ended } of restarted) expect(await ended).toEqual([0, null]);
});

test("aspen-node forms a cluster with embedded nodes, and each runs the directory of the other", async () => {
  const { peers, optionsOf } = await threePlaces();
  const secret = "5a".repeat(32);
  const startNode = (index: number, ...more: readonly string[]) =>
    startProcess(
      NODE_PROGRAM,
      "--data-dir",
      optionsOf(index).directory,
      "--listen",
      peers[index] ?? "",
      "--peers",
      peers.join(),
      ...more,
    );
  const secretFile = `${optionsOf(0).directory}.secret`;
  await writeFile(secretFile, secret, { mode: 0o600 });
  const service = startNode(0, "--secret-file", secretFile);
  const [one, two] = await Promise.all([
    openForTest({ ...optionsOf(1), secret }),
    openForTest({ ...optionsOf(2), secret }),
  ]);
  await one.store.write({ kind: "set", key: "key", value: Uint8Array.of(1) });
  await Promise.all([service.kill(), one.close(), two.close()]);

  const second = startNode(1);
  await openForTest({ ...optionsOf(0), secret });
  const ticket = await readFile(join(optionsOf(0).directory, "ticket"), "utf8");
  await using client = await connect({ ticket, endpoint: peers[1] ?? "", deadlineMs: 60_000 });
  expect((await client.store.get({ key: "key" })).entry?.value).toEqual(Uint8Array.of(1));
  // While the other voter runs, the instance would wait for a successor when it closes.
  await second.kill();
});

test("two directories that each ran alone are refused, and keep their data", async () => {
  const { optionsOf } = await threePlaces();
  const directories = [0, 1].map((index) => optionsOf(index).directory);
  for (const directory of directories) {
    await using alone = await openForTest({ directory });
    await alone.store.write({ kind: "set", key: directory, value: new Uint8Array() });
  }
  const outcomes = await Promise.allSettled([0, 1].map((index) => openForTest(optionsOf(index))));
  expect(outcomes).toMatchObject([{ reason: { code: "conflict" } }, { reason: { code: "conflict" } }]);
  for (const directory of directories) {
    await using alone = await openForTest({ directory });
    expect((await alone.store.scan({ range: { kind: "prefix", prefix: "" } })).entries).toMatchObject([
      { key: directory },
    ]);
  }
});
