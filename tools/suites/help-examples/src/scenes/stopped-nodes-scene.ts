/** Clusters and nodes that run for a moment, and the commands for the data directories that they leave. */
import type { Scene } from "../scene.ts";
import { NEW_SECRET, NODE_STARTED, READY, up } from "./clusters.ts";

export const stoppedNodesScene: Scene = {
  name: "stopped-nodes",
  takes: /^(aspen (up|doctor)|aspen-node)\b/,
  async open(shell) {
    const cluster = await up(shell, "--nodes 1 --data first");
    await shell.run("export ASPEN_TICKET=$(cat first/ticket); aspen kv put a b; aspen cluster backup aspen.backup");
    await cluster.interrupt();
    await shell.run(`${NEW_SECRET}; mkdir -p tmp var/lib; cp -a first/1 var/lib/aspen`);
    return [
      { when: /^aspen-node relay /, replace: [["7700", "$PORT"]], prints: /@127/, isEndless: true },
      { when: /^aspen up(?! --once)/, replace: [[/( --port \d+)?$/, " --port $PORT"]], prints: READY, isEndless: true },
      { when: /--allowed-origins/, replace: [[/app\.test:5173/, "127.0.0.2:5173 --data origins"]] },
      { when: /^aspen-node --data-dir/, replace: [[/(?<=:)7600/, "$PORT"]], prints: NODE_STARTED, isEndless: true },
      {
        when: /^aspen-node recover/,
        before: "cp first/cluster.secret var/lib/aspen/",
        prints: /Type "yes"/,
        keys: "yes\n",
      },
    ];
  },
};
