/**
 * An instance of a service that calls `open` with the JSON options in its argument. It prints why `open` is waiting,
 * and then answers each command on its standard input with one line.
 */
import { createInterface } from "node:readline";
import { open, type OpenOptions } from "@aspenjs/embedded";

const print = (line: object): void => console.log(JSON.stringify(line));
const options = JSON.parse(process.argv[2] ?? "") as OpenOptions;
const aspen = await open({
  ...options,
  callDeadlineMs: 60_000,
  onWaiting: (reason) => print({ kind: "waiting", reason }),
});
print({ kind: "answer", value: aspen.nodeId });

const commands: Readonly<Record<string, () => Promise<unknown>>> = {
  count: () => aspen.counter("calls").add(1),
  members: async () => {
    const { voters, learners } = (await aspen.cluster.currentState()).membership;
    return { voters, learners };
  },
};
for await (const name of createInterface(process.stdin)) print({ kind: "answer", value: await commands[name]?.() });
await aspen.close();
