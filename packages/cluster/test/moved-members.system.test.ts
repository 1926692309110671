import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { NodeId } from "@aspenjs/ports";
import { ClusterSecret } from "@aspenjs/protocol";
import { createSystemRandom } from "@aspenjs/runtime/system";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import type { AspenNode } from "../src/node/aspen-node.ts";
import { openDefaultNode } from "../src/default/index.ts";

const NODE_IDS: readonly NodeId[] = [1, 2, 3];
const WAIT = { timeout: 60_000, interval: 50 };
const secret = ClusterSecret.generate(createSystemRandom());
const nodes = new Map<NodeId, AspenNode>();
let root: string;

beforeEach(async () => {
  root = await mkdtemp(join(tmpdir(), "aspen-moved-"));
});

afterEach(async () => {
  await Promise.all([...nodes.values()].map((node) => node.stop()));
  nodes.clear();
  await rm(root, { recursive: true, force: true });
});

/**
 * Gets another port at each start. Without discovery, other members find it only by the node registry in their state.
 */
async function start(nodeId: NodeId): Promise<AspenNode> {
  const dataDirectory = join(root, String(nodeId));
  const node = await openDefaultNode({ dataDirectory, secret, nodeId, listen: ["/ip4/127.0.0.1/tcp/0"] });
  nodes.set(nodeId, node);
  await node.start();
  return node;
}

test("KR3: members find each other after all of them have moved since they joined", async () => {
  const [first] = await Promise.all(NODE_IDS.map(start));
  await first?.controller.init([...nodes.values()].map((node) => node.record));
  for (const nodeId of NODE_IDS) {
    await nodes.get(nodeId)?.stop();
    const moved = await start(nodeId);
    await vi.waitFor(() => {
      for (const node of nodes.values()) {
        expect(node.listNodes().find((known) => known.nodeId === nodeId)).toMatchObject({
          status: "online",
          addresses: moved.addresses,
        });
      }
    }, WAIT);
  }
}, 180_000);
