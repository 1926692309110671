import { mkdir, mkdtemp, readdir, readFile, rm, stat, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { reportedMode } from "@aspenjs/helpers/windows";
import { clientTicketBytes, ClusterSecret, decodeClientTicket } from "@aspenjs/protocol";
import { clusterIdOf, verifyClientTicket } from "@aspenjs/protocol/internal";
import { afterEach, beforeEach, expect, test } from "vitest";
import { MemoryHost, nodeRecord } from "../../../../test/memory-host.ts";

let directory: string;
const secret = ClusterSecret.parse("ab".repeat(32));

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), "aspen-cli-"));
  await writeFile(join(directory, "cluster.secret"), `${secret.format()}\n`, { mode: 0o600 });
  const { nodeId, peerId, addresses } = nodeRecord(1);
  const file = { nodeId: String(nodeId), peerId, addresses, clusterId: clusterIdOf(secret), pid: 1 };
  await writeFile(join(directory, "node.json"), JSON.stringify(file));
});

afterEach(async () => {
  await rm(directory, { recursive: true });
});

test("with the cluster secret, init signs an admin ticket and connects to the first member", async () => {
  const host = new MemoryHost({ workingDirectory: directory, variables: {} });
  const run = await host.run("cluster", "init", "--secret-file", "cluster.secret", "--node-file", "node.json");
  expect(run).toMatchObject({
    exitCode: 0,
    errors: `The admin ticket is in ${join(".aspen/ticket")}; keep it secret.\n`,
  });
  expect(await readFile(join(directory, ".aspen/.gitignore"), "utf8")).toContain("/ticket\n");
  const ticketPath = join(directory, ".aspen/ticket");
  expect((await stat(ticketPath)).mode & 0o777).toBe(reportedMode(0o600));
  const [connection] = host.connections;
  expect(connection?.endpoint).toBe(nodeRecord(1).addresses[0]);
  const bytes = clientTicketBytes(connection?.ticket ?? "");
  const check = { ticketKey: secret.ticketKey(), nowMs: 0, clusterId: clusterIdOf(secret) };
  const verified = bytes.kind === "bytes" ? verifyClientTicket(bytes.bytes, check) : bytes;
  expect(verified).toMatchObject({ kind: "accepted", ticket: { access: "admin" } });
  expect(await readFile(ticketPath, "utf8")).toBe(`${connection?.ticket}\n`);
});

test("--ticket-out names the file of the admin ticket", async () => {
  const host = new MemoryHost({ workingDirectory: directory, variables: {} });
  const words = ["cluster", "init", "--node-file", "node.json", "--ticket-out", "admin.ticket"];
  expect((await host.run(...words)).errors).toContain("--ticket-out requires --secret-file");
  const run = await host.run(...words, "--secret-file", "cluster.secret");
  expect(run).toMatchObject({ exitCode: 0, errors: "The admin ticket is in admin.ticket; keep it secret.\n" });
  expect((await stat(join(directory, "admin.ticket"))).mode & 0o777).toBe(reportedMode(0o600));
  expect(await readFile(join(directory, "admin.ticket"), "utf8")).toBe(`${host.connections[0]?.ticket}\n`);
  expect(await readdir(directory)).not.toContain(".aspen");
});

test("a ticket file that exists is kept, and the next step is named", async () => {
  const host = new MemoryHost({ workingDirectory: directory, variables: {} });
  await mkdir(join(directory, ".aspen"));
  await writeFile(join(directory, ".aspen/ticket"), "of another cluster");
  const run = await host.run("cluster", "init", "--secret-file", "cluster.secret", "--node-file", "node.json");
  expect(run).toMatchObject({
    exitCode: 0,
    errors: expect.stringContaining("aspen cluster ticket --secret-file FILE"),
  });
  expect(await readFile(join(directory, ".aspen/ticket"), "utf8")).toBe("of another cluster");
});

test("a missing or damaged file is a usage error", async () => {
  const host = new MemoryHost({ workingDirectory: directory, variables: {} });
  await writeFile(join(directory, "other.json"), "{}");
  const words = ["cluster", "init", "--secret-file"];
  expect((await host.run(...words, "missing", "--node-file", "node.json")).exitCode).toBe(2);
  expect((await host.run(...words, "cluster.secret", "--node-file", "missing")).exitCode).toBe(2);
  expect((await host.run(...words, "cluster.secret", "--node-file", "other.json")).exitCode).toBe(2);
  expect(host.connections).toEqual([]);
});

test("cluster ticket signs a ticket with the secret, without a connection", async () => {
  const host = new MemoryHost({ workingDirectory: directory, variables: {} });
  const words = ["cluster", "ticket", "--secret-file", "cluster.secret", "--access", "write", "--prefix", "a/"];
  const run = await host.run(...words, "--node-file", "node.json", "-o", "raw");
  expect(run).toMatchObject({ exitCode: 0, errors: "" });
  expect(decodeClientTicket(run.output.trim())).toMatchObject({
    kind: "accepted",
    ticket: { access: "write", keyPrefixes: ["a/"], addresses: nodeRecord(1).addresses },
  });
  expect(host.connections).toEqual([]);
  expect((await host.run(...words)).exitCode).toBe(2);
  const open = await host.run(...words, "users/1", "--node-file", "node.json");
  expect(open).toMatchObject({ exitCode: 2, output: "" });
  expect(open.errors).toContain('end it with a separator, as in "users/1/"');
});
