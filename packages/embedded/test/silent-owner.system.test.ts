import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { readFile } from "node:fs/promises";
import { connect } from "node:net";
import { join } from "node:path";
import { promisify } from "node:util";
import { connectToDirectory } from "@aspenjs/client/internal/system";
import type { Logger } from "@aspenjs/runtime";
import { expect, onTestFinished, test } from "vitest";
import { freePorts, openForTest, scratchDirectory, SECRET } from "./places.ts";

const SOURCES = "--conditions=@aspenjs/source";
const COMMAND = join(import.meta.dirname, "../../../apps/cli/src/main.ts");
const getByCommand = (directory: string) =>
  promisify(execFile)(process.execPath, [
    SOURCES,
    COMMAND,
    "--data-dir",
    directory,
    "kv",
    "get",
    "key",
    "--deadline",
    "3s",
  ]);

async function startOwner(options = {}) {
  const directory = await scratchDirectory();
  const program = join(import.meta.dirname, "programs/owner.ts");
  const owner = spawn(process.execPath, [SOURCES, program, JSON.stringify({ ...options, directory })], {
    stdio: ["ignore", "pipe", "inherit"],
  });
  const ended = once(owner, "exit");
  onTestFinished(async () => void (owner.kill("SIGKILL"), await ended));
  await once(owner.stdout, "data");
  return { directory, owner, silent: `process ${owner.pid} has opened ${directory} and does not answer` };
}

/** Resolves when `open` waits for a reason with these words. */
async function openUntil(words: string, options: Parameters<typeof openForTest>[0]) {
  const told = Promise.withResolvers<string>();
  const opening = openForTest({ ...options, onWaiting: (reason) => reason.includes(words) && told.resolve(reason) });
  await Promise.race([told.promise, opening]);
  return { opening };
}

test("everybody learns which process has the directory and does not answer, and goes on when it does", async () => {
  const { directory, owner, silent } = await startOwner();
  const warned = Promise.withResolvers<unknown>();
  const logger: Logger = {
    child: () => logger,
    log: (level, _message, fields) => void (level === "warn" && warned.resolve(fields?.["reason"])),
  };
  const guest = await openForTest({ directory, shared: true, logger });
  owner.kill("SIGSTOP");
  const { opening } = await openUntil(silent, { directory, shared: true });
  await expect(getByCommand(directory)).rejects.toThrow(silent);
  expect(await warned.promise).toContain(silent);
  const soon = { deadlineMs: 200 };
  await expect(guest.get("key", soon)).rejects.toThrow(silent);
  await expect(guest.put("key", "other", soon)).rejects.toThrow(silent);
  await expect(guest.put("large", "x".repeat(3_000_000), soon)).rejects.toThrow(silent);
  owner.kill("SIGCONT");
  await (await opening).put("key", "later");
  expect(await guest.get("key")).toBe("later");
}, 180_000);

test("the reason stays when the system takes no more connections, and the end of the process frees the directory", async () => {
  const { directory, owner, silent } = await startOwner();
  owner.kill("SIGSTOP");
  const path = (await readFile(join(directory, "node.address"), "utf8")).trim().split(" ").slice(4).join(" ");
  // Node.js lets 511 connections wait.
  for (let count = 0; count < 520; count += 1) {
    const socket = connect(path);
    await Promise.allSettled([once(socket, "connect")]);
    socket.destroy();
  }
  const { opening } = await openUntil(silent, { directory, shared: true });
  owner.kill("SIGKILL");
  expect(await (await opening).get("key")).toBe("value");
}, 180_000);

test("a client of the dashboard does not blame a process that has ended since", async () => {
  const { directory, owner, silent } = await startOwner();
  const client = await connectToDirectory(directory, { deadlineMs: 60_000 });
  onTestFinished(() => client.close());
  // The text includes the owner's state, so that a failed test shows whether the owner had ended too early.
  const failure = async () => {
    const error = await client.get("key", { deadlineMs: 500 }).then(() => "none", String);
    return `${error} (end of the owner: ${owner.signalCode ?? owner.exitCode ?? "none"})`;
  };
  owner.kill("SIGSTOP");
  await expect.poll(failure, { timeout: 30_000 }).toContain(silent);
  owner.kill("SIGKILL");
  await expect.poll(failure, { timeout: 30_000 }).toContain("no program has opened");
}, 180_000);

test("the command says what a node that is not ready waits for", async () => {
  const directory = await scratchDirectory();
  const peers = (await freePorts(3)).map((port) => `127.0.0.1:${port}`);
  await openUntil(peers[1] ?? "", { directory, listen: peers[0], peers, secret: SECRET });
  await expect(getByCommand(directory)).rejects.toThrow(new RegExp(`is not ready: .*${peers[1]}`));
}, 180_000);

test("an open that waits with the node notices that its process is suspended, and that it continues", async () => {
  const peers = (await freePorts(3)).map((port) => `127.0.0.1:${port}`);
  const { directory, owner, silent } = await startOwner({ listen: peers[0], peers, secret: SECRET });
  let reason = "";
  const opening = openForTest({ directory, shared: true, onWaiting: (given) => (reason = given) });
  const poll = async (words: string) => await expect.poll(() => reason, { timeout: 60_000 }).toContain(words);
  const waitsFor = (words = "") => Promise.race([opening, poll(words)]);
  await waitsFor(peers[1]);
  owner.kill("SIGSTOP");
  await waitsFor(silent);
  owner.kill("SIGCONT");
  await waitsFor(peers[1]);
}, 180_000);
