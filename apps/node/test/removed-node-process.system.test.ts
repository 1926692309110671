import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { openDefaultNode } from "@aspenjs/cluster/default";
import type { NodeRecord } from "@aspenjs/ports";
import { ClusterSecret } from "@aspenjs/protocol";
import { createSystemRandom } from "@aspenjs/runtime/system";
import { onTestFinished, test, vi } from "vitest";
import { expectSuccess, NodeProgram } from "./node-program.ts";

const WAIT = { timeout: 60_000, interval: 20 };
const LISTEN = "/ip4/127.0.0.1/tcp/0";

test("a removed node says in its log that it can be stopped", async () => {
  const root = await mkdtemp(join(tmpdir(), "aspen-node-"));
  const secret = ClusterSecret.generate(createSystemRandom());
  const staying = await openDefaultNode({ dataDirectory: join(root, "1"), secret, listen: [LISTEN], nodeId: 1 });
  const words = ["--data-dir", "2", "--node-id", "2", "--listen", LISTEN];
  const leaving = new NodeProgram(words, root, { ASPEN_SECRET: secret.format() });
  onTestFinished(async () => {
    leaving.child.kill("SIGKILL");
    await leaving.ended;
    await staying.stop();
    await rm(root, { recursive: true });
  });
  await staying.start();
  const file = (await leaving.listening(join(root, "2/node.json"))) as Pick<NodeRecord, "peerId" | "addresses">;
  const { controller } = staying;
  await controller.init([staying.record]);
  await vi.waitUntil(() => staying.metrics().role === "leader", WAIT);
  await controller.addLearner({ nodeId: 2, peerId: file.peerId, addresses: file.addresses }, { waitForCatchUp: true });
  await controller.removeNode(2);
  await leaving.logged("this node was removed from the cluster and serves no clients; stop it");
  leaving.child.kill("SIGTERM");
  await expectSuccess(leaving);
});
