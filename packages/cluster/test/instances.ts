/** Instances in a `MemoryCluster`. */
import type { NodeId } from "@aspenjs/ports";
import { afterEach, beforeEach, expect } from "vitest";
import { createAliases, type Aliases } from "./address-aliases.ts";
import { MemoryCluster, type NodeOverrides } from "./memory-cluster.ts";

export const LIST = ["a", "b", "c"];
/** It stands for all names that nodes have. */
export const APP = "/dns/app/tcp/7600";

let cluster: MemoryCluster;
let aliases: Aliases;
/** What each node waits for, "ready", or the code and message of its refusal. */
export const states = new Map<NodeId, string>();
/** What the applications were told. */
export const warnings: { nodeId: NodeId; code: string; message: string }[] = [];

/** Gives each test of the calling file a new cluster. */
export function useNewCluster(onCreated: (cluster: MemoryCluster, aliases: Aliases) => void): void {
  beforeEach(() => {
    cluster = new MemoryCluster();
    aliases = createAliases(cluster.network);
    states.clear();
    warnings.length = 0;
    onCreated(cluster, aliases);
  });
  afterEach(() => cluster.close());
}

export async function start(
  nodeId: NodeId,
  name: string,
  members = LIST,
  overrides: NodeOverrides = {},
): Promise<void> {
  const discovery = {
    members,
    resolve: async (entry: string) => (entry === APP ? [...aliases.keys()] : [entry]),
    ...overrides.discovery,
  };
  aliases.set(name, `peer-${nodeId}`);
  const node = await cluster.startNode(nodeId, {
    software: { release: "test", dataVersion: 3 },
    ...overrides,
    discovery,
  });
  states.set(nodeId, "");
  node.onWarning((warning) => warnings.push({ nodeId, ...warning }));
  node
    .formCluster((reason) => states.set(nodeId, reason))
    .then(
      () => states.set(nodeId, "ready"),
      (error: Error & { code: string }) => states.set(nodeId, `${error.code}: ${error.message}`),
    );
}

export function reach(nodeId: NodeId, state: string | RegExp): Promise<void> {
  return cluster.eventually(() => expect(states.get(nodeId)).toMatch(state));
}

export async function expectVoters(...voters: readonly NodeId[]): Promise<void> {
  for (const nodeId of voters) await reach(nodeId, /^ready$/);
  await cluster.eventually(async () => {
    for (const nodeId of voters) {
      expect((await cluster.node(nodeId).controller.currentState()).membership).toMatchObject({ voters, learners: [] });
    }
  });
}

export async function membershipAt(nodeId: NodeId) {
  return (await cluster.node(nodeId).controller.currentState()).membership;
}

export async function runAlone(nodeId: NodeId, overrides: NodeOverrides = {}): Promise<void> {
  await start(nodeId, "alone", [], overrides);
  await expectVoters(nodeId);
  await cluster.node(nodeId).store.write({ kind: "set", key: "kept", value: Uint8Array.of(nodeId) });
  await cluster.node(nodeId).stop();
}

export async function formThree(): Promise<void> {
  await Promise.all(LIST.map((name, position) => start(position + 1, name)));
  await expectVoters(1, 2, 3);
}

export async function addSpare(nodeId: NodeId, overrides: NodeOverrides = {}): Promise<void> {
  await start(nodeId, `spare-${nodeId}`, LIST, overrides);
  await reach(nodeId, /^ready$/);
}
