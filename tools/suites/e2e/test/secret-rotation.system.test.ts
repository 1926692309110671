/** The command line replaces the secret of a cluster while a writer counts and one member is stopped at first. */
import { spawn } from "node:child_process";
import { readFile, stat, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { connectClient, type AspenClient } from "@aspenjs/client";
import { createSystemClock, createSystemRandom } from "@aspenjs/runtime/system";
import { createLibp2pTransport } from "@aspenjs/transport/libp2p";
import { afterEach, expect, test, vi } from "vitest";
import { CountingWriter, readCounter } from "../src/counting-writer.ts";
import { logLines } from "../src/node-log.ts";
import { NodeProcess, ProcessCluster } from "../src/process-cluster.ts";

const MAIN = fileURLToPath(new URL("../../../../apps/cli/src/main.ts", import.meta.url));
const WAIT = { timeout: 60_000, interval: 100 };
const OPEN_GATE = { mayConnect: () => true, mayUse: () => true };

let cluster: ProcessCluster | undefined;
const joined: NodeProcess[] = [];
const clients: AspenClient[] = [];

afterEach(async () => {
  await Promise.all(clients.splice(0).map((client) => client.close()));
  await Promise.all(joined.splice(0).map((node) => node.kill()));
  await cluster?.close();
  cluster = undefined;
});

async function connect(ticket: string, endpoint?: string): Promise<AspenClient> {
  const transport = await createLibp2pTransport({ listen: [], gate: OPEN_GATE });
  await transport.start();
  const client = await connectClient({
    ticket,
    transport,
    ownsTransport: true,
    clock: createSystemClock(),
    random: createSystemRandom(),
    deadlineMs: 30_000,
    ...(endpoint === undefined ? {} : { endpoint }),
  });
  clients.push(client);
  return client;
}

/** Runs `aspen` with this ticket. @returns what it printed; rejects when it fails */
async function aspen(ticket: string, ...words: readonly string[]): Promise<{ output: string; errors: string }> {
  const child = spawn(process.execPath, ["--conditions=@aspenjs/source", MAIN, ...words, "--deadline", "30s"], {
    env: { ...process.env, ASPEN_TICKET: ticket },
    stdio: ["ignore", "pipe", "pipe"],
  });
  const text = { output: "", errors: "" };
  child.stdout.setEncoding("utf8").on("data", (chunk: string) => (text.output += chunk));
  child.stderr.setEncoding("utf8").on("data", (chunk: string) => (text.errors += chunk));
  const code = await new Promise<number | null>((resolve, reject) => {
    child.once("error", reject).once("close", resolve);
  });
  if (code !== 0) throw new Error(`aspen ${words.join(" ")} ended with ${code}: ${text.errors}`);
  return text;
}

/** Starts a node that has only a join ticket. */
async function startJoining(of: ProcessCluster, nodeId: number, joinTicket: string): Promise<NodeProcess> {
  const ticketFile = join(of.directory, `${nodeId}.ticket`);
  await writeFile(ticketFile, joinTicket, { mode: 0o600 });
  const node = new NodeProcess({
    nodeId,
    dataDirectory: join(of.directory, String(nodeId)),
    flags: ["--join-ticket-file", ticketFile],
  });
  joined.push(node);
  await node.start();
  return node;
}

/** Every node refuses the old ticket, and accepts the new one. */
async function expectRetired(of: ProcessCluster, oldTicket: string, newTicket: string): Promise<void> {
  for (const node of of.nodes.values()) {
    await vi.waitFor(
      () => expect(connect(oldTicket, node.address)).rejects.toMatchObject({ code: "unauthorized" }),
      WAIT,
    );
    await connect(newTicket, node.address);
  }
}

test("a cluster gets another secret while it writes, and the old secret's tickets end", async () => {
  const formed = await ProcessCluster.form(3);
  cluster = formed;
  const oldTicket = formed.ticket();
  const old = await formed.connect({ deadlineMs: 60_000 });
  const oldJoinTicket = await old.joinTicket();
  const leader = await formed.leader(old);
  const away = [...formed.nodes.values()].find((node) => node !== leader);
  if (away === undefined) throw new Error("a cluster of three has a follower");
  await away.stop();

  // The writer's own ticket is replaced half-way, as clients must do.
  const before = new CountingWriter(old.store, "before");
  await before.start();
  const rotation = aspen(oldTicket, "cluster", "rotate-secret", "-o", "raw");
  await vi.waitFor(async () => {
    const { output } = await aspen(oldTicket, "cluster", "rotate-secret", "--status", "-o", "json");
    expect(JSON.parse(output)).toMatchObject({ phase: "offered", missing: [String(away.nodeId)] });
  }, WAIT);
  await before.advancedBy(20);
  await away.start();
  const { output, errors } = await rotation;
  expect([output, errors]).toEqual(["shared\n", expect.stringContaining(`waiting for node ${away.nodeId} to hold`)]);

  const newTicket = (await aspen(oldTicket, "cluster", "ticket", "--access", "admin")).output.trim();
  const renewed = await connect(newTicket);
  const after = new CountingWriter(renewed.store, "after");
  await after.start();
  await before.advancedBy(20);
  const beforeReport = await before.stop();
  expect(beforeReport.errors).toEqual([]);
  await aspen(newTicket, "cluster", "rotate-secret", "--finish");
  await after.advancedBy(200);

  await expectRetired(formed, oldTicket, newTicket);
  const stranger = await startJoining(formed, 8, oldJoinTicket);
  await vi.waitFor(() => {
    expect(stranger.log).toContain("the peer uses another cluster secret");
  }, WAIT);
  await startJoining(formed, 9, await renewed.joinTicket());
  await vi.waitFor(async () => {
    expect((await renewed.cluster.currentState()).membership.learners).toEqual([9]);
  }, WAIT);

  // All nodes still start with the file that holds the old secret.
  await away.stop();
  await away.start();
  expect(logLines(away).map(({ msg }) => msg)).toContainEqual(
    expect.stringContaining("the secret that this node was given is retired"),
  );
  await connect(newTicket, away.address);
  const afterReport = await after.stop();
  expect(afterReport.errors).toEqual([]);
  expect(await readCounter(renewed.store, "before")).toBe(beforeReport.acknowledged);
  expect(await readCounter(renewed.store, "after")).toBe(afterReport.acknowledged);

  const kept = join(away.options.dataDirectory, "secrets.json");
  expect((await stat(kept)).mode & 0o777).toBe(0o600);
  expect(await readFile(kept, "utf8")).not.toContain(formed.secret.format());
  for (const node of [...formed.nodes.values(), ...joined]) expect(node.log).not.toContain(formed.secret.format());
}, 300_000);

test("`--finish-after` does all of it, and gives clients that time to replace their tickets", async () => {
  const formed = await ProcessCluster.form(3);
  cluster = formed;
  const oldTicket = formed.ticket();
  const { output, errors } = await aspen(oldTicket, "cluster", "rotate-secret", "--finish-after", "2s", "-o", "raw");
  expect(errors).toContain("Both secrets are valid for 2.0 s.");
  await expectRetired(formed, oldTicket, output.trim());
}, 120_000);
