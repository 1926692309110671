import { join } from "node:path";
import { connect } from "aspen";
import { NodeBuilder, readOrCreateSecretFile } from "aspen/cluster/default";
import { createSystemRandom } from "aspen/runtime/system";
import { openLog } from "./sqlite-log.ts";
import { unixTransport } from "./unix-transport.ts";

const secret = await readOrCreateSecretFile("data/cluster.secret", createSystemRandom());

async function startNode(logStore: "segments" | "lmdb" | "sqlite") {
  const options = { dataDirectory: join("data", logStore), secret };
  const builder =
    logStore === "sqlite"
      ? new NodeBuilder(options).withLogStore((context) => openLog(join(context.dataDirectory, "log.sqlite"), context))
      : new NodeBuilder({ ...options, logStore });
  const node = await builder.withTransport((context) => unixTransport(context, logStore)).open();
  await node.start();
  return { logStore, node };
}

const members = await Promise.all([startNode("segments"), startNode("lmdb"), startNode("sqlite")]);
const [{ node: first }] = members;
if (!first.isInitialized) await first.controller.init(members.map(({ node }) => node.record));
const aspen = await connect(first.issueTicket({ access: "write" }), { transport: unixTransport, deadlineMs: 60_000 });

// While one node is stopped, a write needs the logs of both others.
for (const member of members) {
  await member.node.stop();
  const count = Number((await aspen.get("count")) ?? 0) + 1;
  await aspen.put("count", String(count));
  console.log(`write ${count} without ${member.logStore}`);
  member.node = (await startNode(member.logStore)).node;
}

await aspen.close();
await Promise.all(members.map(({ node }) => node.stop()));
