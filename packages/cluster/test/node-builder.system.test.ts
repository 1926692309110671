import { chmod, mkdtemp, readdir, readFile, rm, stat, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createMemoryLogStore, MemoryDisk } from "@aspenjs/log-store/memory";
import { ClusterSecret } from "@aspenjs/protocol";
import { AspenError } from "@aspenjs/runtime";
import { createMemoryStateMachine } from "@aspenjs/state-machine/memory";
import { createSystemRandom } from "@aspenjs/runtime/system";
import { createLibp2pTransport } from "@aspenjs/transport/libp2p";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { DocumentDirectory } from "../src/default/documents/document-directory.ts";
import type { AspenNode } from "../src/node/aspen-node.ts";
import {
  NodeBuilder,
  openDefaultNode,
  readOrCreateSecretFile,
  type DefaultNodeOptions,
  type LogStoreContext,
} from "../src/default/index.ts";
import { readSecretFile } from "@aspenjs/data-directory/internal/fs";

const random = createSystemRandom();
const secret = ClusterSecret.generate(random);
let root: string;
let dataDirectory: string;
const nodes: AspenNode[] = [];

beforeEach(async () => {
  root = await mkdtemp(join(tmpdir(), "aspen-default-"));
  dataDirectory = join(root, "data");
});

afterEach(async () => {
  for (const node of nodes.splice(0)) await node.stop();
  await rm(root, { recursive: true, force: true });
});

async function open(options: Partial<DefaultNodeOptions> = {}): Promise<AspenNode> {
  const node = await openDefaultNode({ dataDirectory, secret, listen: ["/ip4/127.0.0.1/tcp/0"], ...options });
  nodes.push(node);
  return node;
}

async function close(node: AspenNode): Promise<void> {
  nodes.splice(nodes.indexOf(node), 1);
  await node.stop();
}

test.each([
  ["backup", { backup: { to: "backups" } }],
  ["config.quota", { config: { quota: 1 } }],
  ["discovery.member", { discovery: { member: [] } }],
  ["discovery.dht.peers", { discovery: { dht: { listen: [], peers: [] } } }],
  ["driftBounds.errorMs", { driftBounds: { warnMs: 1, alertMs: 2, errorMs: 3 } }],
])("the unknown option %s is rejected before the data directory is created", async (name, options) => {
  const refusal = { code: "invalid_request", message: expect.stringContaining(`options.${name} is not supported`) };
  await expect(open(options as never)).rejects.toMatchObject(refusal);
  expect(await readdir(root)).toEqual([]);
});

describe("a data directory", () => {
  test("gives a node its identity at the first start, which only its owner can read", async () => {
    const first = await open({ nodeId: 7 });
    const { identity } = first;
    expect(identity.nodeId).toBe(7);
    await close(first);
    expect((await open()).identity).toEqual(identity);
    for (const [path, mode] of [["", 0o700] as const, ["identity.json", 0o600] as const]) {
      expect((await stat(join(dataDirectory, path))).mode & 0o777).toBe(mode);
    }
  });

  test("has a random node id if none is given", async () => {
    const { nodeId } = (await open()).identity;
    expect(Number.isSafeInteger(nodeId) && nodeId > 0).toBe(true);
  });

  test("of another node is `invalid_request`, and is not changed", async () => {
    const first = await open({ nodeId: 1 });
    await close(first);
    const before = await readFile(join(dataDirectory, "identity.json"), "utf8");
    await expect(open({ nodeId: 2 })).rejects.toMatchObject({ code: "invalid_request" });
    expect(await readFile(join(dataDirectory, "identity.json"), "utf8")).toBe(before);
  });

  test("that two processes open at once is used by one of them, and the other gets `conflict`", async () => {
    const starts = await Promise.allSettled([open(), open()]);
    const refused = starts.flatMap((start) => (start.status === "rejected" ? [start.reason as unknown] : []));
    expect(refused).toMatchObject([{ code: "conflict", message: expect.stringContaining("open already") }]);
    for (const node of [...nodes]) await close(node);
    await close(await open());
  });

  test("without its log is `corrupt`: the node would have forgotten its votes", async () => {
    const first = await open();
    await close(first);
    await rm(join(dataDirectory, "log"), { recursive: true });
    await expect(open()).rejects.toMatchObject({ code: "corrupt" });
  });

  test("without its identity is `corrupt`, and gets no new one: the log holds votes of the old one", async () => {
    const identity = join(dataDirectory, "identity.json");
    await close(await open());
    const text = await readFile(identity, "utf8");
    await rm(identity);
    await expect(open()).rejects.toMatchObject({ code: "corrupt", message: expect.stringContaining("is gone") });
    expect(await readdir(dataDirectory)).not.toContain("identity.json");
    await writeFile(identity, text, { mode: 0o600 });
    await open();
  });

  test("with a damaged identity is `corrupt`, of a later version `unsupported`, readable by others `forbidden`", async () => {
    await close(await open());
    const path = join(dataDirectory, "identity.json");
    const text = await readFile(path, "utf8");
    await writeFile(path, text.slice(0, -10));
    await expect(open()).rejects.toMatchObject({ code: "corrupt" });
    await writeFile(path, text.replace('"storeId"', '"shopId"'));
    await expect(open()).rejects.toMatchObject({ code: "corrupt" });
    await writeFile(path, text.replace('"version": 6', '"version": 7'));
    const message = expect.stringMatching(/has format version 7; this release knows versions up to 6\. Run a release/);
    await expect(open()).rejects.toMatchObject({ code: "unsupported", message });
    await writeFile(path, text);
    await chmod(path, 0o644);
    await expect(open()).rejects.toMatchObject({ code: "forbidden" });
    await chmod(path, 0o600);
    await open();
  });

  test("loses the copies of documents that a killed process has left", async () => {
    await close(await open());
    const copies = await new DocumentDirectory(join(dataDirectory, "documents")).createTemporaryDirectory();
    expect((await stat(copies)).mode & 0o777).toBe(0o700);
    await writeFile(join(copies, "a.sqlite"), "a private key");
    await open();
    await expect(stat(copies)).rejects.toMatchObject({ code: "ENOENT" });
  });

  test("can be opened again after a failed start", async () => {
    const config = { electionMsMin: 2_000, electionMsMax: 1_000 };
    await expect(open({ config })).rejects.toMatchObject({ code: "invalid_request" });
    await expect(open({ listen: ["nonsense"] })).rejects.toMatchObject({ code: "invalid_request" });
    await open();
  });
});

describe("other parts", () => {
  const options = () => ({ dataDirectory, secret, listen: ["/ip4/127.0.0.1/tcp/0"] });

  test("replace the default ones, and are closed with the node", async () => {
    const disk = new MemoryDisk();
    const contexts: LogStoreContext[] = [];
    const withMemory = () =>
      new NodeBuilder(options())
        .withLogStore(async (context) => {
          contexts.push(context);
          const outcome = await createMemoryLogStore({ ...context, disk });
          if (outcome.kind === "fault") throw new Error(outcome.fault.message);
          return outcome.store;
        })
        .withStateMachine(async () => createMemoryStateMachine());
    const first = await withMemory().open();
    nodes.push(first);
    await first.start();
    const state = await first.controller.init([first.record]);
    expect(state.membership.voters).toEqual([first.identity.nodeId]);
    await close(first);
    nodes.push(await withMemory().open());
    const { storeId } = first.identity;
    expect(contexts).toMatchObject([
      { dataDirectory, storeId, mustExist: false },
      { dataDirectory, storeId, mustExist: true },
    ]);
    expect((await readdir(dataDirectory)).filter((name) => !name.endsWith("-claim")).toSorted()).toEqual([
      "blobs",
      "identity.json",
      "log.foreign",
      "node.lock",
      "state.foreign",
    ]);
  });

  test("such as a transport may choose where they listen", async () => {
    const listen = ["/ip4/127.0.0.1/tcp/0"];
    const builder = new NodeBuilder({ dataDirectory, secret });
    await expect(builder.open()).rejects.toMatchObject({ code: "invalid_request" });
    const node = await builder.withTransport((context) => createLibp2pTransport({ ...context, listen })).open();
    nodes.push(node);
    await node.start();
    expect(node.addresses).toEqual([expect.stringMatching(/^\/ip4\/127\.0\.0\.1\/tcp\/\d+/)]);
    await node.controller.init([node.record]);
    await node.store.write({ kind: "set", key: "a", value: new Uint8Array(1) });
    expect((await node.store.get({ key: "a" })).entry?.value).toEqual(new Uint8Array(1));
  });

  test("that cannot be created do not keep the data directory locked", async () => {
    const cause = new AspenError("unavailable", "no network today");
    const broken = new NodeBuilder(options()).withTransport(() => Promise.reject(cause));
    await expect(broken.open()).rejects.toBe(cause);
    await open();
  });
});

describe("a secret file", () => {
  test("is created once, and then read", async () => {
    const path = join(root, "made", "cluster.secret");
    const made = await readOrCreateSecretFile(path, random);
    expect((await readOrCreateSecretFile(path, random)).format()).toBe(made.format());
    expect((await readSecretFile(path)).format()).toBe(made.format());
    expect((await stat(path)).mode & 0o777).toBe(0o600);
  });

  test("that several processes create at once is created by one, and read by the others", async () => {
    const path = join(root, "raced", "cluster.secret");
    const makers = Array.from({ length: 8 }, () => readOrCreateSecretFile(path, random));
    const texts = (await Promise.all(makers)).map((made) => made.format());
    expect(new Set(texts)).toEqual(new Set([(await readSecretFile(path)).format()]));
    expect(await readdir(join(root, "raced"))).toEqual(["cluster.secret"]);
  });

  test("that is missing is `not_found`, readable by others `forbidden`, something else `invalid_request`", async () => {
    const path = join(root, "cluster.secret");
    await expect(readSecretFile(path)).rejects.toMatchObject({ code: "not_found" });
    await writeFile(path, "too short", { mode: 0o600 });
    await expect(readSecretFile(path)).rejects.toMatchObject({ code: "invalid_request" });
    await writeFile(path, secret.format());
    await chmod(path, 0o640);
    await expect(readSecretFile(path)).rejects.toMatchObject({ code: "forbidden" });
  });
});
