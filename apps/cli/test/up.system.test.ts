/** `aspen up` and `aspen doctor` with real nodes. The tests share one cluster, and run in their order. */
import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { once } from "node:events";
import { get } from "node:http";
import type { Socket } from "node:net";
import { mkdir, readFile, truncate, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { AspenProcess, isProcessAlive, processesIn } from "./aspen-process.ts";
import { exportText } from "./export-text.ts";
import { UP_MS, UpDirectory } from "./up-directory.ts";

const WAIT = { timeout: 60_000, interval: 20 };
const PAIRS = 5_000;

vi.setConfig({ testTimeout: UP_MS });

let directory: UpDirectory;
let up: AspenProcess;

beforeAll(async () => {
  directory = await UpDirectory.create();
  up = await directory.start();
}, UP_MS);

afterAll(() => directory.remove(), UP_MS);

function startAspen(...words: string[]): AspenProcess {
  return new AspenProcess(words, { workingDirectory: directory.path, timeoutMs: UP_MS });
}

test("another process uses the cluster with the ticket in .aspen", async () => {
  const put = startAspen("kv", "put", "greeting");
  put.child.stdin?.end("hello");
  expect(await put.ended).toMatchObject({ exitCode: 0, errors: "" });
  const greeting = await directory.run("kv", "get", "greeting", "-o", "raw");
  expect(greeting).toMatchObject({ exitCode: 0, output: "hello", errors: "" });
});

test("git sees nothing of the cluster, but still the files of the user", async () => {
  const git = (...words: string[]) =>
    execFileSync("git", words, { cwd: directory.path, env: { PATH: process.env["PATH"] }, encoding: "utf8" });
  git("init", "--quiet");
  await writeFile(join(directory.path, ".aspen/tickets.md"), "");
  expect(git("status", "--porcelain", "--untracked-files", ".aspen")).toBe("?? .aspen/tickets.md\n");
});

test("the commands that it prints work in a new terminal and any folder", async () => {
  const commands = await up.printed(/(?<=in another terminal:\n)[^]*?(?=\n\n)/);
  const terminal = { cwd: "/", env: { PATH: "/usr/bin:/bin" }, encoding: "utf8" } as const;
  const output = execFileSync("sh", { ...terminal, input: `set -e\n${commands}\n` });
  expect(output).toMatch(/ hello$/m);
});

/** The addresses for browsers that the last start has printed. */
async function browserUrls(): Promise<string[]> {
  return (await up.printed(/(?<=^browsers connect at ).*/m)).split(" ");
}

/** Resolves with the first bytes that a page gets: the start of libp2p's handshake, or the reason of a refusal. */
async function visit(url: string, origin: string): Promise<string> {
  const headers = { origin, connection: "Upgrade", upgrade: "websocket", "sec-websocket-version": "13" };
  const request = get(url.replace("ws:", "http:"), {
    headers: { ...headers, "sec-websocket-key": btoa("k".repeat(16)) },
  });
  const [, socket, head] = (await once(request, "upgrade")) as [unknown, Socket, Buffer];
  // A binary frame, masked with zeros.
  socket.write(Buffer.from("\u0082\u0094\0\0\0\0\u0013/multistream/1.0.0\n", "latin1"));
  const bytes = head.byteLength > 0 ? head : ((await once(socket, "data"))[0] as Buffer);
  socket.destroy();
  return bytes.toString("latin1");
}

test("every node listens for pages of this machine, at an address that tickets have", async () => {
  const urls = await browserUrls();
  expect(urls).toHaveLength(3);
  await directory.run("doc", "create", "notes");
  const tickets = [
    await readFile(join(directory.path, ".aspen/ticket"), "utf8"),
    (await directory.run("cluster", "ticket", "--prefix", "app/", "--ttl", "5m", "-o", "raw")).output,
    (await directory.run("doc", "share", "notes", "--ttl", "5m", "-o", "raw")).output,
  ];
  const decoded = await Promise.all(tickets.map((text) => directory.run("cluster", "ticket", "--decode", text.trim())));
  for (const url of urls) {
    for (const { output } of decoded) expect(output).toContain(`/ip4/127.0.0.1/tcp/${new URL(url).port}/ws`);
    expect(await visit(url, "http://localhost:5173")).toContain("multistream");
    expect(await visit(url, "https://example.org")).toContain("origin not allowed");
  }
});

test("an origin with a path is refused before anything starts", async () => {
  const refused = await directory.run("up", "--allowed-origins", "https://example.org/app");
  expect(refused).toMatchObject({ exitCode: 2, errors: expect.stringMatching(/--allowed-origins: .* no path/) });
});

test("an imported file is exported unchanged by every node", async () => {
  const lines = Array.from({ length: PAIRS }, (_, position) => {
    const key = `user/${String(position).padStart(6, "0")}`;
    const value = createHash("sha256").update(key).digest();
    return JSON.stringify(
      position % 2 === 0 ? { key, value: value.toString("hex") } : { key, valueBase64: value.toString("base64") },
    );
  });
  const text = `${lines.join("\n")}\n`;
  await writeFile(join(directory.path, "in.jsonl"), text);
  const imported = await directory.run("kv", "import", "in.jsonl", "-o", "json");
  expect(imported, imported.errors).toMatchObject({ exitCode: 0 });
  expect(JSON.parse(imported.output)).toMatchObject({ outcome: "complete", pairsWritten: PAIRS });
  const { output } = await directory.run("cluster", "members", "-o", "json");
  const { members } = JSON.parse(output) as { readonly members: readonly { readonly addresses: readonly string[] }[] };
  expect(members).toHaveLength(3);
  for (const { addresses } of members) {
    const exported = await directory.run("kv", "export", "user/", "--endpoint", addresses[0] ?? "");
    expect(exported.output === exportText(text), exported.errors).toBe(true);
  }
});

test("tags, and the keys of blob tickets, keep their blobs after an export is imported", async () => {
  await mkdir(join(directory.path, "site"));
  await writeFile(join(directory.path, "site/index.html"), "hello");
  const hash = (await directory.run("blob", "add", "site", "--tag", "web", "-o", "raw")).output.trim();
  const ticket = (await directory.run("blob", "ticket", hash, "-o", "raw")).output.trim();
  const before = (await directory.run("kv", "export", "blob-")).output;
  expect(before.match(/"directory":true/g)?.length).toBeGreaterThanOrEqual(2);
  await writeFile(join(directory.path, "blobs.jsonl"), before);
  await directory.run("kv", "del", "--prefix", "blob-");
  expect(await directory.run("kv", "import", "blobs.jsonl")).toMatchObject({ exitCode: 0 });
  expect((await directory.run("kv", "export", "blob-")).output).toBe(before);
  await directory.run("blob", "get", "web", "by-tag");
  await directory.run("blob", "fetch", ticket, "by-ticket");
  for (const copy of ["by-tag", "by-ticket"]) {
    expect(await readFile(join(directory.path, copy, "index.html"), "utf8")).toBe("hello");
  }
});

test("an import is interrupted while its input is open", async () => {
  const importing = startAspen("kv", "import", "-", "--batch", "10");
  const lines = Array.from({ length: 100 }, (_, position) => `{"key":"more/${position}","value":""}\n`);
  importing.child.stdin?.write(lines.join(""));
  const countMore = async () => (await directory.run("kv", "scan", "more/", "--count", "-o", "raw")).output;
  await vi.waitUntil(async () => (await countMore()) === "100\n", WAIT);
  importing.signal("SIGINT");
  expect(await importing.ended).toMatchObject({
    exitCode: 1,
    errors: "aspen: interrupted: standard input is written up to line 100\n",
  });
});

test("a directory is used by one aspen up at a time, and doctor does not examine running nodes", async () => {
  const second = await directory.run("up");
  expect(second).toMatchObject({ exitCode: 3, output: "" });
  expect(second.errors).toContain(`already running in process ${up.child.pid}`);
  const doctor = await directory.run("doctor", "--data", ".aspen/1", "-o", "raw");
  expect(doctor.output).toBe(".aspen/1\tnot examined\n");
  expect(doctor.exitCode).toBe(3);
});

test("a killed node is restarted", async () => {
  const [, pid = 0] = await directory.nodePids();
  process.kill(pid, "SIGKILL");
  await up.printed(/^node 2 was ended by SIGKILL; restarting in 250 ms$/m);
  await up.printed(/(^node 2 listens[^]*){2}/m);
});

test("the ticket in .aspen is renewed when the cluster has replaced its secret", async () => {
  const readTicket = () => readFile(join(directory.path, ".aspen/ticket"), "utf8");
  const retired = await readTicket();
  const rotated = await directory.run("cluster", "rotate-secret", "--finish-after", "100ms");
  expect(rotated, rotated.errors).toMatchObject({ exitCode: 0 });
  // Each node refuses the old ticket once it has applied the end of the rotation.
  await expect.poll(readTicket, WAIT).not.toBe(retired);
  const greeting = () => directory.run("kv", "get", "greeting", "-o", "raw", "--deadline", "2s");
  await expect.poll(greeting, WAIT).toMatchObject({ exitCode: 0, output: "hello" });
});

test("the nodes exit when aspen up is killed", async () => {
  const pids = await directory.nodePids();
  await directory.stop("SIGKILL");
  await expect.poll(() => pids.filter(isProcessAlive), WAIT).toEqual([]);
});

test("doctor finds a damaged log, and the next start resumes the cluster with the other nodes", async () => {
  await truncate(join(directory.path, ".aspen/2/log/0000000000000000.segment"), 200);
  const doctor = await directory.run("doctor", "--data", ".aspen/2");
  expect(doctor).toMatchObject({ exitCode: 1 });
  expect(doctor.output).toMatch(/^node 2 in \.aspen\/2: damaged\n[^]*the log in .*\/\.aspen\/2\/log is damaged/);
  const { exitCode, output } = doctor;
  expect(await directory.run("doctor", "--data-dir", ".aspen/2")).toMatchObject({ exitCode, output });
  const urls = await browserUrls();
  up = await directory.start("--allowed-origins", "https://example.org");
  expect(await browserUrls()).toEqual(urls);
  expect(await visit(urls[0] ?? "", "https://example.org")).toContain("multistream");
  expect(await visit(urls[0] ?? "", "http://localhost:5173")).toContain("origin not allowed");
  const greeting = await directory.run("kv", "get", "greeting", "-o", "raw");
  expect(greeting).toMatchObject({ exitCode: 0, output: "hello" });
});

test("SIGINT stops all nodes", async () => {
  const end = await directory.stop("SIGINT");
  expect(end).toMatchObject({ exitCode: 0, errors: "" });
  expect(end.output).toMatch(/all nodes are stopped\n$/);
  // Escape sequences are for terminals only.
  expect(end.output).not.toContain("\u001b");
  expect(processesIn(directory.path)).toEqual([]);
  expect(await directory.run("kv", "get", "greeting", "--deadline", "200ms")).toMatchObject({ exitCode: 4 });
});
