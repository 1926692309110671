/** One instance of a service. It writes the key that each line of its input names, and prints who leads. */
import { createInterface } from "node:readline";
import { open, type OpenOptions } from "../../src/index.ts";

await using aspen = await open({ ...(JSON.parse(process.argv[2] ?? "") as OpenOptions), callDeadlineMs: 60_000 });
for await (const key of createInterface(process.stdin)) {
  await aspen.store.write({ kind: "set", key, value: new Uint8Array() });
  const { entries } = await aspen.store.scan({ range: { kind: "prefix", prefix: "" } });
  const { leader, membership } = await aspen.cluster.currentState();
  const { addresses } = membership.nodes.find(({ nodeId }) => nodeId === leader) ?? {};
  console.log(JSON.stringify({ keys: entries.length, voters: membership.voters.length, leader: addresses?.[0] }));
}
