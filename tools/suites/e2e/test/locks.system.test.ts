/** Locks on three real nodes: a holder that is stopped, a long line, and a node that fails. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import type { AspenClient } from "@aspenjs/client";
import { coordinate } from "@aspenjs/client/libp2p";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { ProcessCluster } from "../src/process-cluster.ts";

const WRITER = fileURLToPath(new URL("./programs/guarded-writer.ts", import.meta.url));
const DEADLINE = { deadlineMs: 60_000 };
const LONG_LEASE = { ttlMs: 120_000 };

let cluster: ProcessCluster;
let client: AspenClient;

beforeAll(async () => {
  cluster = await ProcessCluster.form(3);
  client = await cluster.connect(DEADLINE);
}, 180_000);
afterAll(() => cluster.close(), 60_000);

test("a holder that is stopped past its lease cannot write with its guard", async () => {
  const child = spawn(process.execPath, ["--conditions=@aspenjs/source", WRITER, cluster.ticket()], {
    stdio: ["pipe", "pipe", "inherit"],
  });
  onTestFinished(() => void child.kill("SIGKILL"));
  const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
  const answer = async (): Promise<Record<string, unknown>> => JSON.parse(String((await lines.next()).value));
  const { token } = await answer();
  child.stdin.write("before the stop\n");
  expect(await answer()).toEqual({ isHeld: true, succeeded: true });

  child.kill("SIGSTOP");
  await using next = await coordinate(client.store, LONG_LEASE).lock("ledger");
  expect(next.token).toBeGreaterThan(token as number);
  child.stdin.write("after the stop\n");
  child.kill("SIGCONT");
  expect(await answer()).toEqual({ isHeld: false, succeeded: false });

  child.stdin.end();
  expect(await once(child, "exit")).toEqual([0, null]);
  expect(await client.get("ledger")).toBe("before the stop");
  expect((await client.inspectLock("ledger")).holders).toMatchObject([{ token: next.token }]);
});

test.each([
  { connections: 1, sessions: 1 },
  { connections: 10, sessions: 10 },
  { connections: 10, sessions: 1_000 },
])("1,000 waiters with $sessions leases on $connections connections get the lock in order", async (row) => {
  const clients = await Promise.all(Array.from({ length: row.connections }, () => cluster.connect(DEADLINE)));
  const sessions = Array.from({ length: row.sessions }, (_, index) =>
    coordinate((clients[index % clients.length] ?? client).store, LONG_LEASE),
  );
  await using own = coordinate(client.store, LONG_LEASE);
  const first = await own.lock("line");
  const arrivals = await client.watch("coordination/lock/line/");
  const tokens: number[] = [];
  let holderCount = 0;
  const waits = Array.from({ length: 1_000 }, async (_, index) =>
    sessions[index % sessions.length]?.withLock("line", async ({ token }) => {
      expect((holderCount += 1)).toBe(1);
      tokens.push(token);
      await new Promise(setImmediate);
      holderCount -= 1;
    }),
  );
  const done = Promise.all(waits);
  const arrived: number[] = [];
  const haveArrived = async (): Promise<void> => {
    for await (const { revision } of arrivals) if (arrived.push(revision) === 1_000) return;
  };
  await Promise.race([haveArrived(), done]);
  await first.release();
  await done;
  expect(tokens).toEqual(arrived);
  expect(await client.scan("coordination/")).toEqual([]);
  await Promise.all(clients.map((each) => cluster.disconnect(each)));
});

test("closing a client releases its lock", async () => {
  const other = await cluster.connect(DEADLINE);
  const hold = await other.lock("closing");
  await cluster.disconnect(other);
  expect(hold.signal.reason).toMatchObject({ code: "shutting_down" });
  expect(await client.inspectLock("closing")).toEqual({ holders: [], waiters: [] });
});

test("hashicorp/consul#1290: the holder keeps the lock when the leading node stops", async () => {
  const ttlMs = 15_000;
  await using holder = coordinate(client.store, { ttlMs });
  const hold = await holder.lock("kept");
  const other = await cluster.connect(DEADLINE);
  const waiting = coordinate(other.store, LONG_LEASE).lock("kept");
  await (await cluster.leader(client)).kill();
  // The key ends later than a lease that nobody has renewed since the failure.
  const expiries = await client.watch("timer");
  await client.put("timer", "", { ttlMs });
  for await (const { kind } of expiries) if (kind === "delete") break;
  expect(hold.isHeld).toBe(true);
  expect(await client.inspectLock("kept")).toMatchObject({ holders: [{ token: hold.token }], waiters: [{}] });
  await hold.release();
  await (await waiting).release();
});
