import { AspenError } from "@aspenjs/runtime";
import { expect, test } from "vitest";
import { MemoryHost } from "../../../test/memory-host.ts";
import type { ConnectOptions } from "../../terminal/host.ts";
import type { NodeState } from "./local-cluster/node-process.ts";
import { NodeMonitor } from "./node-monitor.ts";

const address = "/ip4/127.0.0.1/tcp/7607";
const file = { nodeId: 7, peerId: "p", clusterId: "c", addresses: [address], pid: process.pid };

/** Exits after its state was read for the first time. */
class ExitingNode {
  readonly nodeId = 7;
  readonly address = address;
  #reads = 0;

  get state(): NodeState {
    this.#reads += 1;
    if (this.#reads === 1) return { kind: "running", pid: process.pid, file };
    return { kind: "restarting", reason: "was ended by SIGKILL", delayMs: 250 };
  }
}

test("a node that exits while it is being read does not end the round", async () => {
  const host = new MemoryHost();
  await host.cluster.init([{ nodeId: 7, peerId: "p", addresses: [address] }]);
  const round = Promise.withResolvers<void>();
  const monitor = new NodeMonitor(host.host(), "a ticket", [new ExitingNode()], round.resolve);
  monitor.start();
  await round.promise;
  expect(monitor.reading(7).metrics).toMatchObject({ nodeId: 7 });
  await monitor.stop();
  expect(host.connections).toMatchObject([{ endpoint: address }]);
});

test("a node that refuses the ticket is read with the renewed one", async () => {
  const connect = async ({ ticket }: ConnectOptions) => {
    if (ticket === "retired") throw new AspenError("unauthorized", "the ticket's secret is retired");
    return host.client();
  };
  const host = new MemoryHost({ connect });
  await host.cluster.init([{ nodeId: 7, peerId: "p", addresses: [address] }]);
  const isRead = Promise.withResolvers<void>();
  const node = { nodeId: 7, address, state: { kind: "running", pid: process.pid, file } } as const;
  const onRound = () => {
    if (monitor.reading(7).metrics !== undefined) isRead.resolve();
  };
  const monitor = new NodeMonitor(host.host(), "retired", [node], onRound, async () => "renewed");
  monitor.start();
  await isRead.promise;
  await monitor.stop();
  expect(host.connections.map(({ ticket }) => ticket)).toEqual(["retired", "renewed"]);
});

test("a ticket that cannot be renewed on a full disk does not end the monitor", async () => {
  const round = Promise.withResolvers<void>();
  const full = Object.assign(new Error("ENOSPC: no space left on device"), { code: "ENOSPC", syscall: "write" });
  const monitor = new NodeMonitor(new MemoryHost().host(), "a ticket", [], round.resolve, () => Promise.reject(full));
  monitor.start();
  await round.promise;
  await monitor.stop();
});
