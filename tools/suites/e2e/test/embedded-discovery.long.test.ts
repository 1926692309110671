/** Tests that instances without `peers` find each other. Each has its own network namespace, on an isolated network. */
import { execFileSync, spawn, type ChildProcessWithoutNullStreams } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import type { OpenOptions } from "@aspenjs/embedded";
import type { NodeId } from "@aspenjs/ports";
import { decodeClientTicket } from "@aspenjs/protocol";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { eventually } from "../src/bounded-wait.ts";
import { namespaceProblem, NetworkNamespaces } from "../src/network-namespaces.ts";

const PROGRAM = join(import.meta.dirname, "programs/seeking-instance.ts");
const SECRET = "a passphrase that is long enough for a test";
const THREE = [1, 2, 3];
const SIX = [1, 2, 3, 4, 5, 6];
const WAIT_MS_MAX = 240_000;

const problem = namespaceProblem();
if (problem !== undefined) console.log(`discovery of embedded copies skipped: ${problem}`);

class Instance {
  readonly #child: ChildProcessWithoutNullStreams;
  readonly #ended: Promise<unknown>;
  readonly #answers: unknown[] = [];
  reason = "";
  errors = "";

  constructor(wrapper: readonly string[], options: OpenOptions) {
    const [command, ...words] = [...wrapper, process.execPath, "--conditions=@aspenjs/source", PROGRAM];
    this.#child = spawn(command, [...words, JSON.stringify(options)]);
    this.#ended = once(this.#child, "close");
    this.#child.stderr.on("data", (text: Buffer) => (this.errors += text.toString()));
    createInterface(this.#child.stdout).on("line", (text) => {
      const line = JSON.parse(text) as { kind: "waiting"; reason: string } | { kind: "answer"; value: unknown };
      if (line.kind === "waiting") this.reason = line.reason;
      else this.#answers.push(line.value);
    });
  }

  /** The first answer is the id of the node, once `open` has resolved. */
  async answer(): Promise<unknown> {
    const isOver = (): boolean => this.#answers.length > 0 || this.#child.exitCode !== null;
    await eventually(WAIT_MS_MAX, "the copy answers", isOver).catch((cause: unknown) => {
      throw new Error(`the copy does not answer, and has last waited because ${this.reason}`, { cause });
    });
    if (this.#answers.length === 0) throw new Error(`the copy has ended: ${this.errors}`);
    return this.#answers.shift();
  }

  ask(command: "count" | "members"): Promise<unknown> {
    this.#child.stdin.write(`${command}\n`);
    return this.answer();
  }

  async close(): Promise<void> {
    this.#child.stdin.end();
    await this.#ended;
    if (this.#child.exitCode !== 0) throw new Error(`the copy has failed: ${this.errors}`);
  }

  async kill(): Promise<void> {
    this.#child.kill("SIGKILL");
    await this.#ended;
  }
}

describe.skipIf(problem !== undefined)("copies on one network", { timeout: 900_000 }, () => {
  let network: NetworkNamespaces;
  let root: string;
  let started: Instance[];

  beforeEach(() => {
    network = new NetworkNamespaces(SIX, { hasClientLink: false });
    root = mkdtempSync(join(tmpdir(), "aspen-seeking-"));
    started = [];
  });

  afterEach(async () => {
    await Promise.all(started.map((instance) => instance.kill()));
    network.close();
    rmSync(root, { recursive: true });
  });

  const pathOf = (host: NodeId, name = ""): string => join(root, String(host), name);

  /** The instance on the second machine has its log in LMDB. */
  function start(host: NodeId, options: Partial<OpenOptions>): Instance {
    const logStore = host === 2 ? "lmdb" : undefined;
    const all = { directory: pathOf(host), secret: SECRET, voters: 3, logStore, ...options } as const;
    const instance = new Instance(network.wrapper(host), all);
    started.push(instance);
    return instance;
  }

  async function openAll(hosts: readonly NodeId[], options: Partial<OpenOptions>): Promise<Instance[]> {
    const instances = hosts.map((host) => start(host, options));
    await Promise.all(instances.map((instance) => instance.answer()));
    return instances;
  }

  /** Only instances of one cluster continue the same count. */
  async function expectCountFrom(first: number, instances: readonly Instance[]): Promise<void> {
    for (const [position, instance] of instances.entries()) expect(await instance.ask("count")).toBe(first + position);
  }

  function hasCurrentFiles(host: NodeId): boolean {
    const ticket = decodeClientTicket(readFileSync(pathOf(host, "ticket"), "utf8").trim());
    const texts = [readFileSync(pathOf(host, "node.json"), "utf8"), JSON.stringify(ticket)];
    return texts.every((text) => text.includes(`/${network.host(host)}/`));
  }

  /** Whether the instance has a connection to the current address of each other one, apart from those of the DHT. */
  function reachesAll(host: NodeId): boolean {
    const [command, ...words] = [...network.wrapper(host), "ss", "-Htn", "state", "established"];
    const lines = execFileSync(command, words, { encoding: "utf8" }).split("\n");
    const links = lines.filter((line) => !/:7601\b/.test(line)).map((line) => line.match(/\d+(\.\d+){3}/g));
    return THREE.every((other) => links.some((ends) => ends?.includes(network.host(other))));
  }

  /** All addresses change at once, so that no instance can tell another one where the third has gone. */
  async function expectToFollowMoves(
    optionsNow: () => Partial<OpenOptions>,
    afterMove = (): void => {},
  ): Promise<void> {
    const first = await openAll(THREE, optionsNow());
    await expectCountFrom(1, first);
    const hasSegments = (host: NodeId) => readdirSync(pathOf(host, "log")).some((name) => name.endsWith(".segment"));
    expect(THREE.map(hasSegments)).toEqual([true, false, true]);
    await Promise.all(first.map((instance) => instance.close()));

    for (const host of THREE) network.move(host);
    afterMove();
    const second = await openAll(THREE, optionsNow());
    await expectCountFrom(4, second);

    for (const host of THREE) network.move(host);
    afterMove();
    await expectCountFrom(7, second);
    await eventually(WAIT_MS_MAX, "node.json and the ticket have the new address", () => THREE.every(hasCurrentFiles));
    // Counting needs only the leader. An instance that has not found the third one yet would wait for it in `close`.
    await eventually(WAIT_MS_MAX, "all instances have found each other", () => THREE.every(reachesAll));
    expect(await second[0]?.ask("members")).toMatchObject({ voters: { length: 3 }, learners: [] });
    await Promise.all(second.map((instance) => instance.close()));
    const warnings = started.map(({ errors }) => errors).join("");
    expect(warnings, warnings).toBe("");
  }

  test("form a cluster by mDNS, and follow new addresses across a restart and while they run", async () => {
    await expectToFollowMoves(() => ({ mdns: true }));
  });

  test("do so by the mDNS of libp2p", async () => {
    network.routeMulticast();
    await expectToFollowMoves(
      () => ({ libp2pMdns: true, listen: 7_600 }),
      () => network.routeMulticast(),
    );
  });

  test.each([false, true])("do so by the DHT, with gossip: %s", async (isGossipUsed) => {
    const gossip = { dhtGossip: isGossipUsed, documentGossip: isGossipUsed };
    // The DHT needs one address that answers, so the list has the next one of the first machine too.
    const dhtPeersNow = () => [network.host(1), network.nextHost(1)].map((host) => `${host}:7601`);
    await expectToFollowMoves(() => ({ dht: 7_601, dhtPeers: dhtPeersNow(), ...gossip }));
  });

  test.each([
    ["mDNS", () => ({ mdns: true })],
    ["the DHT", () => ({ dht: 7_601, dhtPeers: [`${network.host(1)}:7601`] })],
  ])("six that start at once form one cluster by %s", async (_name, optionsNow) => {
    const instances = await openAll(SIX, optionsNow());
    await expectCountFrom(1, instances);
    expect(await instances[0]?.ask("members")).toMatchObject({ voters: { length: 3 }, learners: { length: 3 } });
  });

  test("two clusters with different secrets stay apart, whatever they hear of each other", async () => {
    network.routeMulticast();
    const dhtPeers = [1, 4].map((host) => `${network.host(host)}:7601`);
    const options = { mdns: true, libp2pMdns: true, dht: 7_601, dhtPeers };
    const clusters = await Promise.all([
      openAll(THREE, options),
      openAll([4, 5, 6], { ...options, secret: `${SECRET} too` }),
    ]);
    for (const instances of clusters) {
      await expectCountFrom(1, instances);
      expect(await instances[0]?.ask("members")).toMatchObject({ voters: { length: 3 }, learners: [] });
    }
  });

  test("a copy that listens only on loopback says so", async () => {
    const instance = start(1, { mdns: true, listen: "127.0.0.1:7600" });
    await expect
      .poll(() => instance.reason, { timeout: WAIT_MS_MAX })
      .toMatch(/needs 3 instances.*only on loopback.*listen/);
  });
});
