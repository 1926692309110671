import type { NodeId } from "@aspenjs/ports";
import { CommandMachine, type ReplicatedState } from "../../src/machine/command-machine.ts";
import type { RaftNodeOptions } from "../../src/node/raft-node-options.ts";
import { NodeCluster } from "./node-cluster.ts";

/** A state that lists the first byte of each command. */
export class List implements ReplicatedState<number> {
  items: number[] = [];
  loads = 0;

  apply(command: Uint8Array): number {
    return this.items.push(command[0] ?? 0);
  }

  save(): Uint8Array {
    return Uint8Array.from(this.items);
  }

  load(saved: Uint8Array): void {
    this.items = [...saved];
    this.loads += 1;
  }
}

export const COMPACTING = { compactionEntries: 4, retainedEntriesMin: 0, retainedBytesMax: 0 };

/** Nodes that replicate a `List`, with their snapshots in memory. */
export class ListCluster extends NodeCluster {
  readonly lists = new Map<NodeId, List>();
  readonly snapshots = new Map<NodeId, Uint8Array>();
  createList: (nodeId: NodeId) => List = () => new List();

  constructor(seed: number, options: Partial<RaftNodeOptions> = {}) {
    super(seed, options);
    this.createMachine = (nodeId) => {
      const list = this.createList(nodeId);
      this.lists.set(nodeId, list);
      const write = async (bytes: Uint8Array) => {
        await new Promise<void>((resolve) => this.clock.setTimer(3, resolve));
        if (this.nodes.get(nodeId)?.machine === machine) this.snapshots.set(nodeId, bytes);
        else throw new Error("the process has ended");
      };
      const machine = new CommandMachine(list, write, this.snapshots.get(nodeId));
      // `kill` awaits `close` without advancing the clock.
      const close = machine.close.bind(machine);
      return Object.assign(machine, { close: () => this.clock.settle(close()) });
    };
  }

  async add(...items: readonly number[]): Promise<void> {
    const { raft } = await this.leader();
    for (const item of items) await this.clock.settle(raft.propose(Uint8Array.of(item)));
  }

  /** Resolves with the lists of the running nodes, once all have applied the leader's log. */
  async settledLists(): Promise<number[][]> {
    const { raft } = await this.leader();
    const isApplied = ({ machine }) => machine.appliedState.lastApplied.index >= raft.view.last.index;
    await this.until(() => [...this.nodes.values()].every(isApplied), "all nodes catch up");
    return [...this.nodes.keys()].map((nodeId) => this.lists.get(nodeId).items);
  }

  async follower(): Promise<NodeId> {
    const leader = await this.leader();
    return [...this.nodes.keys()].find((nodeId) => nodeId !== leader.nodeId);
  }
}
