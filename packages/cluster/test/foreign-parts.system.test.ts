import { mkdtemp, readdir, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { connect, connectLazily } from "@aspenjs/client/libp2p";
import { compactDataDirectory, prepareRecovery, undoRecovery } from "@aspenjs/data-directory/fs";
import { examine, openNodeLog } from "@aspenjs/data-directory/internal/fs";
import { createMemoryLogStore } from "@aspenjs/log-store/memory";
import { ClusterSecret } from "@aspenjs/protocol";
import { createSystemClock, createSystemRandom } from "@aspenjs/runtime/system";
import { createMemoryStateMachine } from "@aspenjs/state-machine/memory";
import { readIdentity } from "@aspenjs/transport/libp2p";
import { createMemoryNetwork } from "@aspenjs/transport/memory";
import { afterEach, beforeEach, expect, test } from "vitest";
import { NodeBuilder } from "../src/default/index.ts";
import type { AspenNode } from "../src/index.ts";

const secret = ClusterSecret.parse("ab".repeat(32));
const network = createMemoryNetwork({ clock: createSystemClock(), random: createSystemRandom() });
let root = "";
let directory = "";

beforeEach(async () => {
  root = await mkdtemp(join(tmpdir(), "aspen-foreign-"));
  directory = join(root, "node");
});
afterEach(() => rm(root, { recursive: true }));

interface RunOptions {
  readonly logFolder?: string;
  readonly use?: (node: AspenNode) => Promise<void>;
}

/** Runs a node with these foreign parts, and checks that it has the key from its first run. */
async function run(parts: readonly string[], { logFolder = "elsewhere", use }: RunOptions = {}) {
  const builder = new NodeBuilder({ dataDirectory: directory, secret });
  builder.withTransport(async ({ privateKey, gate }) =>
    network.createTransport(readIdentity(privateKey).peerId, { gate }),
  );
  if (parts.includes("log")) {
    builder.withLogStore((context) =>
      openNodeLog({ ...context, logStore: "segments", directory: join(root, logFolder) }),
    );
  }
  if (parts.includes("state")) builder.withStateMachine(async () => createMemoryStateMachine());
  const node = await builder.open();
  try {
    await node.start();
    if (!node.isInitialized) {
      await node.controller.init([node.record]);
      await node.store.write({ kind: "set", key: "kept", value: new TextEncoder().encode("yes") });
    }
    expect((await node.store.get({ key: "kept" })).entry).toBeDefined();
    await use?.(node);
  } finally {
    await node.stop();
  }
}

async function findings() {
  return (await examine({ directory, scratchDirectory: await mkdtemp(join(root, "scratch-")) }, () => {})).findings;
}

test.for([["log"], ["state"], ["log", "state"]])(
  "the offline tools leave foreign parts alone: case %#",
  async (parts) => {
    await run(parts);
    expect(await findings()).toEqual(parts.map((part) => ({ severity: "omission", kind: "foreignPart", part })));
    const refusal = { code: "unsupported" };
    await expect(prepareRecovery({ directory })).rejects.toMatchObject(refusal);
    await expect(undoRecovery({ directory })).rejects.toMatchObject(refusal);
    const compaction = await compactDataDirectory({ directory, config: { retainedEntriesMin: 0 } });
    expect((["log", "state"] as const).filter((part) => compaction[part].isForeign)).toEqual(parts);
    for (const part of parts) expect(await readdir(directory)).not.toContain(part);
    await run(parts);
  },
);

test("a start without the foreign log is rejected, and so is one without the identity", async () => {
  await run(["log", "state"]);
  await expect(run([])).rejects.toMatchObject({ code: "invalid_request" });
  await rm(join(directory, "identity.json"));
  await expect(run(["log", "state"])).rejects.toThrow("identity.json is gone");
  expect((await findings()).map(({ kind }) => kind)).toEqual(["identityMissing", "foreignPart", "foreignPart"]);
});

test("built-in stores take over from a wrapper, and a rejected foreign log is not recorded", async () => {
  await run(["log", "state"], { logFolder: "node/log" });
  await run([]);
  await expect(run(["log"])).rejects.toMatchObject({ code: "corrupt" });
  expect(await findings()).toEqual([]);
});

/** Opens a node whose log store ignores `mustExist`, and is empty at each start. */
function openWithForgetfulLog(): Promise<AspenNode> {
  return new NodeBuilder({ dataDirectory: directory, secret, listen: ["/ip4/127.0.0.1/tcp/0"] })
    .withLogStore(async ({ storeId }) => {
      const outcome = await createMemoryLogStore({ storeId });
      if (outcome.kind === "fault") throw new Error(outcome.fault.message);
      return outcome.store;
    })
    .open();
}

const EMPTY_LOG = { code: "corrupt", message: expect.stringContaining("the log that was opened now is empty") };

test.for([
  { name: "a built-in log", parts: [] },
  { name: "another foreign log", parts: ["log"] },
])("KOL1: an empty log is rejected in place of $name, which then still starts", async ({ parts }) => {
  await run(parts);
  await expect(openWithForgetfulLog()).rejects.toMatchObject(EMPTY_LOG);
  await run(parts);
});

test("KOL1: a foreign log may be empty at a start until the node has written to it", async () => {
  await (await openWithForgetfulLog()).stop();
  const node = await openWithForgetfulLog();
  await node.start();
  await node.controller.init([node.record]);
  await node.stop();
  await expect(openWithForgetfulLog()).rejects.toMatchObject(EMPTY_LOG);
});

test("KOL1: a built-in log that stayed empty does not take over from the foreign log that followed it", async () => {
  await (await new NodeBuilder({ dataDirectory: directory, secret, listen: ["/ip4/127.0.0.1/tcp/0"] }).open()).stop();
  const node = await openWithForgetfulLog();
  await node.start();
  await node.controller.init([node.record]);
  await node.stop();
  await expect(run([])).rejects.toMatchObject(EMPTY_LOG);
});

test("KOL1: a marker that does not record the content gets that record at the next start", async () => {
  await run(["log"]);
  await writeFile(join(directory, "log.foreign"), "");
  await run(["log"]);
  await expect(openWithForgetfulLog()).rejects.toMatchObject(EMPTY_LOG);
});

test.for([connect, connectLazily])("$name needs the node's transport, and says so", async (open) => {
  const use = async (node: AspenNode) => {
    const ticket = node.issueTicket({ access: "read" });
    const read = async (options: object) => {
      await using client = await open({ ticket, ...options });
      return await client.get("kept");
    };
    await expect(read({})).rejects.toThrow("connect(ticket, { transport })");
    const transport = ({ gate }) => network.createTransport("client", { gate });
    expect(await read({ transport, endpoint: node.addresses[0] })).toBe("yes");
  };
  await run([], { use });
});
