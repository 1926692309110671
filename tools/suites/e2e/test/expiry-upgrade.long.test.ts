/**
 * A rolling upgrade during which keys expire. `ASPEN_UPGRADE_KEYS` sets the number of keys, such as 1000000. The test prints
 * how long each node has taken to convert its state.
 */
import { hash } from "node:crypto";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { AspenClient } from "@aspenjs/client";
import type { NodeId } from "@aspenjs/ports";
import { expect, onTestFinished, test } from "vitest";
import { eventually } from "../src/bounded-wait.ts";
import { hasRelease, installRelease, LAST_RELEASE } from "../src/earlier-release.ts";
import { NodeProcess, ProcessCluster } from "../src/process-cluster.ts";

/** A key with a short time to live. It ends between these two moments of `performance.now()`. */
interface Token {
  readonly key: string;
  readonly endMsMin: number;
  readonly endMsMax: number;
}

const KEY_COUNT = Number(process.env["ASPEN_UPGRADE_KEYS"] ?? 3_000);
const NODES: readonly NodeId[] = [1, 2, 3];
const [SESSIONS, TOKENS] = ["sessions/", "tokens/"];
const VALUE = new TextEncoder().encode("s".repeat(400));
const DAY_MS = 86_400_000;
const BATCH_KEYS = 1_000;
const STEP_MS_MAX = 300_000;
const WAITING = { timeout: STEP_MS_MAX, interval: 250 };
/** In each stage of the upgrade, this many keys are written, which expire one after the other within `STAGE_MS`. */
const STAGE_KEYS = Math.max(100, Math.ceil(KEY_COUNT / 100));
const STAGE_MS = 15_000;
/** Log time counts whole milliseconds. */
const EARLY_MS_MAX = 2;
/** A new leader cannot tell exactly how long there was none, and counts only what is sure. */
const LOST_MS_MAX = 1_000;
const RAISED = "all members support a higher write level";

const sessionKey = (position: number): string => SESSIONS + hash("md5", String(position));

function setAll(client: AspenClient, pairs: readonly { readonly key: string; readonly ttlMs: number }[]) {
  const success = pairs.map((pair) => ({ kind: "set", value: VALUE, ...pair }) as const);
  return client.store.write({ kind: "transaction", compares: [], success, failure: [] });
}

async function fillSessions(client: AspenClient): Promise<void> {
  let next = 0;
  const fill = async (): Promise<void> => {
    while (next < KEY_COUNT) {
      const length = Math.min(BATCH_KEYS, KEY_COUNT - next);
      await setAll(
        client,
        Array.from({ length }, () => ({ key: sessionKey(next++), ttlMs: DAY_MS })),
      );
    }
  };
  await Promise.all([fill(), fill(), fill()]);
}

/** Writes keys with short times to live, reads them all the time, and hears their ends. */
class Tokens {
  readonly problems: string[] = [];
  /** How often the watch has heard the end of each key. */
  readonly heard = new Map<string, number>();
  readonly all = new Map<string, Token>();
  /** From when on no read may see an expired key. */
  raisedMs = Infinity;
  /** The reads since then that had to miss their key. */
  strictReadCount = 0;
  readonly #client: AspenClient;
  #byEnd: readonly Token[] = [];
  #isStopping = false;

  constructor(client: AspenClient) {
    this.#client = client;
  }

  async write(stage: string): Promise<void> {
    for (let first = 0; first < STAGE_KEYS; first += BATCH_KEYS) {
      const pairs = Array.from({ length: Math.min(BATCH_KEYS, STAGE_KEYS - first) }, (_, offset) => ({
        key: `${TOKENS}${stage}/${first + offset}`,
        ttlMs: 500 + Math.floor((STAGE_MS * (first + offset)) / STAGE_KEYS),
      }));
      const startMs = performance.now();
      await setAll(this.#client, pairs);
      for (const { key, ttlMs } of pairs) {
        this.all.set(key, { key, endMsMin: startMs + ttlMs, endMsMax: performance.now() + ttlMs });
      }
      this.#byEnd = [...this.all.values()].sort((left, right) => left.endMsMax - right.endMsMax);
    }
  }

  /** Starts the watch and the reads. @returns a function that stops them, and rejects if one of them has failed */
  async observe(): Promise<() => Promise<unknown>> {
    const watch = await this.#client.store.watch({ filter: { kind: "prefix", prefix: TOKENS } });
    const listen = async (): Promise<void> => {
      for await (const { changes } of watch) {
        for (const each of changes) if (each.kind === "delete") this.#hear(each.key);
      }
    };
    const running = Promise.all([listen(), this.#keepReading()]);
    const ended = Promise.allSettled([running]);
    return async () => {
      this.#isStopping = true;
      await watch.close();
      await ended;
      return running;
    };
  }

  #hear(key: string): void {
    this.heard.set(key, (this.heard.get(key) ?? 0) + 1);
    const token = this.all.get(key);
    if (token !== undefined) this.#noteMissing(token);
  }

  #noteMissing({ key, endMsMin }: Token): void {
    const earlyMs = endMsMin - performance.now();
    if (earlyMs > EARLY_MS_MAX) this.problems.push(`${key} ends ${earlyMs} ms early`);
  }

  /** Reads the keys that end closest to now, before and after. */
  async #keepReading(): Promise<void> {
    for (; !this.#isStopping; await sleep(20)) {
      const startMs = performance.now();
      const ended = this.#byEnd.findLast(({ endMsMax }) => endMsMax + LOST_MS_MAX < startMs);
      const live = this.#byEnd.find(({ endMsMin }) => endMsMin > startMs);
      const tokens = [ended, live].filter((token) => token !== undefined);
      if (tokens.length === 0) continue;
      const { entries } = await this.#client.store.getMulti({ keys: tokens.map(({ key }) => key) });
      for (const [position, token] of tokens.entries()) {
        const lateMs = startMs - token.endMsMax;
        const mustMiss = startMs >= this.raisedMs && lateMs > LOST_MS_MAX;
        if (mustMiss) this.strictReadCount += 1;
        if (entries[position] === undefined) this.#noteMissing(token);
        else if (mustMiss) this.problems.push(`${token.key} is seen ${lateMs} ms late`);
      }
    }
  }
}

/** Restarts a node from the current sources, with the same address and data. */
async function upgrade(cluster: ProcessCluster, nodeId: NodeId): Promise<void> {
  const { listen = "" } = cluster.node(nodeId);
  await cluster.node(nodeId).stop();
  const { directory, secretFile } = cluster;
  const node = new NodeProcess({ nodeId, dataDirectory: join(directory, String(nodeId)), secretFile, listen });
  cluster.nodes.set(nodeId, node);
  const startMs = performance.now();
  await node.start();
  const migration = node.logLines.filter((line) => line.includes("migrat"));
  console.log([`node ${nodeId} listens after ${Math.round(performance.now() - startMs)} ms`, ...migration].join("\n"));
}

/** A node asks for a comparison of all replicas soon after its start. */
async function expectEqualReplicas(cluster: ProcessCluster, restarted: NodeId): Promise<void> {
  const clients = await Promise.all(NODES.map((nodeId) => cluster.connect({ endpoint: cluster.node(nodeId).address })));
  const check = () =>
    Promise.all(clients.map(async (client) => (await client.checkState({ withDetails: true })).details));
  await expect.poll(async () => (await check())[restarted - 1]?.matchedComparisons, WAITING).toBeGreaterThan(0);
  expect(await check()).toMatchObject(NODES.map(() => ({ failedComparisons: 0, stateRepairs: 0, disputedWith: [] })));
  await Promise.all(clients.map((client) => cluster.disconnect(client)));
}

function isRaised(cluster: ProcessCluster): boolean {
  return [...cluster.nodes.values()].some(({ logLines }) =>
    logLines.some((line) => line.includes(RAISED) && /writeLevel\W+7/.test(line)),
  );
}

/** The put and the get go to one leader, so there is no tolerance. */
async function expectExactEnd(client: AspenClient): Promise<void> {
  await client.put("exact", "", { ttlMs: 200 });
  await sleep(200 + EARLY_MS_MAX);
  expect(await client.has("exact")).toBe(false);
}

async function expectSessionsWithoutLeases(client: AspenClient, sinceMs: number): Promise<void> {
  let count = 0;
  for (let continuation: string | undefined, isFirst = true; isFirst || continuation !== undefined; isFirst = false) {
    const range = { kind: "prefix", prefix: SESSIONS } as const;
    const page = await client.store.scan({
      range,
      keysOnly: true,
      limit: 10_000,
      ...(continuation && { continuation }),
    });
    expect(page.entries.filter(({ leaseId, expiry }) => leaseId !== undefined || expiry?.ttlMs !== DAY_MS)).toEqual([]);
    count += page.count;
    continuation = page.continuation;
  }
  expect([count, await client.count(SESSIONS)]).toEqual([KEY_COUNT, KEY_COUNT]);
  expect((await client.sql.query({ sql: "SELECT count(*) FROM leases" })).rows).toEqual([[0]]);

  const key = sessionKey(0);
  const { entry } = await client.store.get({ key });
  const leftMs = await client.ttl(key);
  expect(leftMs).toBeLessThan(DAY_MS - STAGE_MS);
  expect(leftMs).toBeGreaterThanOrEqual(DAY_MS - (performance.now() - sinceMs) - EARLY_MS_MAX);
  const touchedMs = performance.now();
  expect(await client.touch(key)).toBe(true);
  expect(await client.ttl(key)).toBeGreaterThanOrEqual(DAY_MS - (performance.now() - touchedMs) - EARLY_MS_MAX);
  expect((await client.store.get({ key })).entry?.modRevision).toBe(entry?.modRevision);
}

test.runIf(await hasRelease(LAST_RELEASE))(
  `keys expire on time during a rolling upgrade from ${LAST_RELEASE.version}, and lose their leases at its end`,
  async () => {
    const cluster = await ProcessCluster.form(NODES.length, [], [], (await installRelease(LAST_RELEASE)).node);
    onTestFinished(() => cluster.close());
    const client = await cluster.connect({ deadlineMs: 60_000 });
    const filledSinceMs = performance.now();
    await fillSessions(client);
    const tokens = new Tokens(await cluster.connect({ deadlineMs: 60_000 }));
    const stop = await tokens.observe();

    for (const nodeId of NODES) {
      expect(isRaised(cluster)).toBe(false);
      expect((await client.store.get({ key: sessionKey(0) })).entry?.leaseId).toBeDefined();
      await tokens.write(`before node ${nodeId}`);
      await upgrade(cluster, nodeId);
      if (nodeId === NODES.at(-1)) break;
      // A touch below the new write level must leave the replicas of both releases equal.
      expect(await client.touch(sessionKey(1))).toBe(true);
      await expectEqualReplicas(cluster, nodeId);
      // Each release deletes expired keys as the leader of a mixed cluster.
      const leader = nodeId === 1 ? 3 : 1;
      if ((await cluster.leader(client)).nodeId !== leader) await client.cluster.transferLeadership(leader);
    }
    await tokens.write("around the raise");
    await eventually(STEP_MS_MAX, "the write level rises", () => isRaised(cluster));
    tokens.raisedMs = performance.now();
    await expectEqualReplicas(cluster, 3);
    await tokens.write("after the raise");
    await expectExactEnd(client);
    await eventually(STEP_MS_MAX, "the watch hears every expiry", () => tokens.heard.size >= tokens.all.size);
    await stop();

    expect(tokens.problems).toEqual([]);
    expect(tokens.strictReadCount).toBeGreaterThan(0);
    expect([...tokens.all.keys()].filter((key) => tokens.heard.get(key) !== 1)).toEqual([]);
    expect(await client.count(TOKENS)).toBe(0);
    await expectSessionsWithoutLeases(client, filledSinceMs);
  },
  600_000 + 3 * KEY_COUNT,
);
