/** Tickets outlive the disks of their cluster. */
import { rename, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { createMemoryDocument } from "@aspenjs/docs-crdt/memory";
import { connect, connectLazily, open, syncDocument } from "@aspenjs/embedded";
import { expect, onTestFinished, test, vi } from "vitest";
import { createProgramFolder, type NodeProgram } from "../../../../apps/node/test/node-program.ts";
import { freePorts } from "../../../support/helpers/free-ports.ts";

vi.setConfig({ testTimeout: 240_000 });
const PATIENT = { timeout: 60_000, interval: 200 };
const SECRET = "5e".repeat(32);
const SLOW = { deadlineMs: 60_000 };

async function readWith(ticket: string): Promise<unknown> {
  await using client = await connect(ticket, SLOW);
  return await client.get("shop/greeting");
}

/** Three processes with `peers`. */
async function startService() {
  const { root, start } = await createProgramFolder();
  await writeFile(join(root, "secret"), SECRET, { mode: 0o600 });

  const peers = (await freePorts(3)).map((port) => `127.0.0.1:${port}`);
  const shared = ["--secret-file", "secret", "--peers", peers.join(",")];
  const startNode = (position: number): NodeProgram =>
    start("--data-dir", `${position}`, "--listen", peers[position] ?? "", ...shared);
  const programs = peers.map((_, position) => startNode(position));
  const admin = await connect({ peers, secret: SECRET, ...SLOW });
  onTestFinished(() => admin.close());
  const voters = async (): Promise<readonly number[]> => {
    const { membership } = await admin.cluster.currentState();
    return membership.outgoingVoters.length === 0 && membership.nodes.length === 3 ? membership.voters : [];
  };
  await expect.poll(voters, PATIENT).toHaveLength(3);
  const replaceDisk = async (position: number): Promise<void> => {
    const before = await vi.waitUntil(async () => voters().then((ids) => ids.length === 3 && ids), PATIENT);
    programs[position]?.child.kill("SIGKILL");
    await programs[position]?.ended;
    await rename(join(root, `${position}`), join(root, `${position}.old`));
    programs[position] = startNode(position);
    await expect.poll(async () => (await voters()).filter((id) => !before.includes(id)), PATIENT).toHaveLength(1);
  };
  return { root, start, admin, replaceDisk };
}

test("tickets of every kind work after each node has got a new disk", async () => {
  const { root, start, admin, replaceDisk } = await startService();
  await admin.put("shop/greeting", "hello");
  const notes = await admin.documents.ensure("notes");
  await notes.put("title", "Trees");
  const issuer = await admin.issueTicket({ access: "admin" });
  const derived = await connect(issuer, SLOW).then(async (client) => {
    await using issuing = client;
    return await issuing.issueTicket({ access: "write", keyPrefixes: ["shop/"], ttlMs: 3_600_000 });
  });
  const read = await admin.issueTicket({ access: "read" });
  const expired = await admin.issueTicket({ access: "read", ttlMs: 1 });
  const revoked = await admin.issueTicket({ access: "read" });
  await admin.revokeTicket(revoked);
  const [joinTicket, ofDocument] = [await admin.joinTicket(), await notes.createTicket()];
  await using idle = connectLazily(read, SLOW);
  expect(await idle.get("shop/greeting")).toBe("hello");
  const firstPeerIds = (await admin.cluster.currentState()).membership.nodes.map(({ peerId }) => peerId);

  for (const position of [0, 1, 2]) await replaceDisk(position);

  const { nodes } = (await admin.cluster.currentState()).membership;
  expect(nodes.filter(({ peerId }) => firstPeerIds.includes(peerId))).toEqual([]);
  for (const ticket of [issuer, derived, read]) expect(await readWith(ticket)).toBe("hello");
  expect(await idle.get("shop/greeting")).toBe("hello");
  await expect(readWith(expired)).rejects.toMatchObject({ code: "unauthorized", details: { reason: "expired" } });
  await expect(readWith(revoked)).rejects.toMatchObject({ code: "unauthorized", details: { reason: "revoked" } });

  const replica = createMemoryDocument({ ticket: ofDocument });
  await using sync = await syncDocument(replica);
  await sync.whenSynced({ signal: AbortSignal.timeout(60_000) });
  expect(replica.list().map(({ key }) => key)).toEqual(["title"]);

  await using otherCluster = await open({ directory: join(root, "other"), listen: "127.0.0.1:0" });
  await otherCluster.documents.create("notes", { ticket: ofDocument });
  await expect.poll(() => otherCluster.documents.open("notes").get("title"), PATIENT).toBeDefined();

  await writeFile(join(root, "join.ticket"), joinTicket, { mode: 0o600 });
  await start("--data-dir", "joining", "--listen", "127.0.0.1:0", "--join-ticket-file", "join.ticket").logged(
    "joined the cluster as a learner",
  );
  await using joined = await open({ directory: join(root, "joined"), listen: "127.0.0.1:0", joinTicket, ...SLOW });
  expect(await joined.get("shop/greeting")).toBe("hello");
});
