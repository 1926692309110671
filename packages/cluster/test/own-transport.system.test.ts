import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { freePorts } from "@aspenjs/helpers/free-ports";
import { ClusterSecret } from "@aspenjs/protocol";
import { createLibp2pTransport } from "@aspenjs/transport/libp2p";
import { expect, onTestFinished, test } from "vitest";
import { NodeBuilder, type NodeBuilderOptions } from "../src/default/index.ts";

const secret = ClusterSecret.parse("ab".repeat(32));

async function builderWith(options: Partial<NodeBuilderOptions>): Promise<NodeBuilder> {
  const dataDirectory = await mkdtemp(join(tmpdir(), "aspen-own-transport-"));
  onTestFinished(() => rm(dataDirectory, { recursive: true }));
  return new NodeBuilder({ dataDirectory, secret, ...options });
}

test("a transport of the user that wraps the built-in one gets HOST:PORT as a multiaddr", async () => {
  const [port] = await freePorts(1);
  const listen = [`/ip4/127.0.0.1/tcp/${port}`];
  const builder = await builderWith({ listen, discovery: { members: [`127.0.0.1:${port}`] } });
  const node = await builder.withTransport(createLibp2pTransport).open();
  onTestFinished(() => node.stop());
  await node.start();
  await node.formCluster();
  expect(node.isInitialized).toBe(true);
});

test("the built-in transport rejects a member with the address of another transport", async () => {
  const builder = await builderWith({ listen: ["/ip4/127.0.0.1/tcp/0"], discovery: { members: ["/unix/a"] } });
  await expect(builder.open()).rejects.toMatchObject({ code: "invalid_request" });
});
