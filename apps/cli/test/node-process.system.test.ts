import { existsSync } from "node:fs";
import { mkdir, mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { ClusterDirectory } from "../src/commands/up/local-cluster/cluster-directory.ts";
import { NodeProcess, type NodeState } from "../src/commands/up/local-cluster/node-process.ts";
import { isProcessAlive, processGroupOf } from "./aspen-process.ts";

const program = {
  command: process.execPath,
  leadingArguments: [fileURLToPath(new URL("programs/fake-node.ts", import.meta.url))],
};

let root: string;
let directory: ClusterDirectory;
let states: NodeState[];
/** Resolves with the first state in which the node waits for its restart. */
let restarting: PromiseWithResolvers<NodeState>;
let node: NodeProcess;

function createNode(nodeProgram = program): NodeProcess {
  const onChange = ({ state }: NodeProcess): void => {
    states.push(state);
    if (state.kind === "restarting") restarting.resolve(state);
  };
  return new NodeProcess({
    nodeId: 7,
    port: 7_607,
    webSocketPort: 8_607,
    allowedOrigins: ["*"],
    directory,
    program: nodeProgram,
    onChange,
    stopMs: 200,
  });
}

beforeEach(async () => {
  root = await mkdtemp(join(tmpdir(), "aspen-cli-"));
  directory = new ClusterDirectory(root);
  await mkdir(directory.nodeDirectory(7));
  states = [];
  restarting = Promise.withResolvers();
  node = createNode();
});

afterEach(async () => {
  await node.stop();
  await rm(root, { recursive: true });
});

describe("a node as a child process", { timeout: 60_000 }, () => {
  test("runs when its node file has the ID of its own process; IP1: it has its own process group", async () => {
    // From an earlier process.
    await writeFile(
      directory.nodeFilePath(7),
      JSON.stringify({ nodeId: "7", peerId: "p", clusterId: "c", addresses: [], pid: 1 }),
    );
    node.start();
    const file = await node.running();
    expect(file).toMatchObject({ nodeId: 7, addresses: ["/ip4/127.0.0.1/tcp/7607", "/ip4/127.0.0.1/tcp/8607/ws"] });
    expect(isProcessAlive(file.pid)).toBe(true);
    expect(processGroupOf(file.pid)).toBe(file.pid);
  });

  test("IP3: is restarted when it exits", async () => {
    node.start();
    const first = await node.running();
    process.kill(first.pid, "SIGKILL");
    expect(await restarting.promise).toEqual({ kind: "restarting", reason: "was ended by SIGKILL", delayMs: 250 });
    const second = await node.running();
    expect(second.pid).not.toBe(first.pid);
  });

  test("IP3: the reason of an exit includes the error in the log", async () => {
    await writeFile(join(directory.nodeDirectory(7), "cannot-listen"), "");
    await writeFile(directory.nodeLogPath(7), "aspen-node: an older error\n");
    node.start();
    const reason = "exited with code 1 (unavailable: cannot listen; caused by: the port is in use\\u001b[2J)";
    expect(await restarting.promise).toMatchObject({ kind: "restarting", reason });
  });

  test("is not restarted after kill, until resume is called", async () => {
    node.start();
    const { pid } = await node.running();
    await node.kill();
    expect(isProcessAlive(pid)).toBe(false);
    expect(node.state).toEqual({ kind: "killed" });
    node.resume();
    expect((await node.running()).pid).not.toBe(pid);
  });

  test("IP4: stop ends a process that ignores SIGTERM", async () => {
    await writeFile(join(directory.nodeDirectory(7), "ignores-sigterm"), "");
    node.start();
    const { pid } = await node.running();
    await node.stop();
    expect(isProcessAlive(pid)).toBe(false);
    expect(node.state).toEqual({ kind: "stopped" });
    await expect(node.running()).rejects.toThrow("was stopped");
  });

  test("IP4: does not run if it is stopped directly after its start", async () => {
    node.start();
    await node.stop();
    expect(node.state).toEqual({ kind: "stopped" });
    expect(states.map(({ kind }) => kind)).not.toContain("running");
  });

  test("does not run if it is killed directly after its start, until resume is called", async () => {
    node.start();
    await node.kill();
    expect(node.state).toEqual({ kind: "killed" });
    expect(states.map(({ kind }) => kind)).not.toContain("running");
    node.resume();
    await node.running();
  });

  test("does not inherit settings from the environment", async () => {
    process.env["ASPEN_NODE_ID"] = "9";
    try {
      node.start();
      await node.running();
      expect(await readFile(directory.nodeLogPath(7), "utf8")).toBe("environment: \n");
    } finally {
      delete process.env["ASPEN_NODE_ID"];
    }
  });

  test("is restarted if the program cannot be started", async () => {
    node = createNode({ command: join(root, "missing"), leadingArguments: [] });
    node.start();
    expect(await restarting.promise).toMatchObject({ kind: "restarting", delayMs: 250 });
    expect(existsSync(directory.nodeFilePath(7))).toBe(false);
  });
});
