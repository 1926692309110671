import type { CallOptions } from "@aspenjs/kv";
import { loadChainHasher } from "@aspenjs/log-store";
import { createMemoryLogStore, MemoryDisk } from "@aspenjs/log-store/memory";
import type { PeerId } from "@aspenjs/ports";
import { ClusterSecret } from "@aspenjs/protocol";
import { AspenError, SILENT_LOGGER } from "@aspenjs/runtime";
import { createVirtualClock, SeededRandom } from "@aspenjs/runtime/deterministic";
import { createMemoryNetwork } from "@aspenjs/transport/memory";
import { saveInitial } from "../src/arguments.ts";
import { AdmissionGate } from "../src/group/admission.ts";
import type { AnyMachine } from "../src/machine/user-state.ts";
import { startNode } from "../src/node.ts";
import type { Machine, Replicated } from "../src/replicated.ts";

// It takes real time, which a virtual clock does not wait for.
await loadChainHasher();

export const COUNTER: Machine<number, number, number> = {
  initial: 0,
  apply: (count, by) => ({ state: count + by, result: count + by }),
};

/** What a directory holds. */
class Stored {
  readonly peerId: PeerId;
  readonly disk = new MemoryDisk();
  initialMembers: readonly PeerId[] | undefined;
  snapshot: Uint8Array | undefined;
  isFull = false;

  constructor(peerId: PeerId) {
    this.peerId = peerId;
  }
}

interface StartOptions<State, Command, Result> extends CallOptions {
  readonly acceptChangedOutcomes?: boolean;
  readonly secret?: string;
  readonly peers?: readonly string[];
  readonly machine?: Machine<State, Command, Result>;
}

/** Nodes on a virtual clock, whose names lead to whatever directory they have at the moment. */
export class MemoryGroup<State, Command, Result> {
  readonly clock = createVirtualClock();
  readonly random: SeededRandom;
  readonly network;
  readonly names: readonly string[];
  readonly warnings: string[] = [];
  waitingFor = "";
  readonly #machine: Machine<State, Command, Result>;
  readonly #stored = new Map<string, Stored>();
  readonly #nodes = new Map<string, Replicated<State, Command, Result>>();
  readonly #crashes = new Map<string, AbortController>();
  #directories = 0;

  constructor(machine: Machine<State, Command, Result>, names = ["a", "b", "c"], seed = 1) {
    this.#machine = machine;
    this.names = names;
    this.random = new SeededRandom(seed);
    this.network = createMemoryNetwork({ clock: this.clock, random: this.random });
    this.network.setDelay({ kind: "uniform", minMs: 1, maxMs: 3 });
  }

  stored(name: string): Stored {
    return this.#stored.get(name) ?? this.replaceDirectory(name);
  }

  replaceDirectory(name: string, stored = new Stored(`${name}${(this.#directories += 1)}`)): Stored {
    this.#stored.set(name, stored);
    return stored;
  }

  node(name: string): Replicated<State, Command, Result> {
    const node = this.#nodes.get(name);
    if (node === undefined) throw new Error(`${name} does not run`);
    return node;
  }

  get running(): readonly string[] {
    return [...this.#nodes.keys()];
  }

  /** The leader first. */
  get byRole(): [string, string, string] {
    const rank = (name: string) => Number(this.node(name).isLeader);
    return this.running.toSorted((left, right) => rank(right) - rank(left)) as [string, string, string];
  }

  run<Value>(promise: Promise<Value>): Promise<Value> {
    return this.clock.settle(promise, 60_000);
  }

  async startAll(): Promise<this> {
    await this.run(Promise.all(this.names.map((name) => this.start(name))));
    return this;
  }

  async start(name: string, options: StartOptions<State, Command, Result> = {}) {
    const { secret = "ab", peers = this.names.length === 1 ? [] : this.names } = options;
    const machine = (options.machine ?? this.#machine) as AnyMachine;
    const stored = this.stored(name);
    const crash = new AbortController();
    this.#crashes.set(name, crash);
    const opened = await createMemoryLogStore({ disk: stored.disk, storeId: stored.peerId });
    if (opened.kind === "fault") throw new Error(opened.fault.message);
    const gate = new AdmissionGate();
    const transport = this.network.createTransport(stored.peerId, { gate });
    const [connect, addressOf] = [
      transport.connect.bind(transport),
      (to: string) => this.network.addressOf(this.stored(to).peerId),
    ];
    const ownAddress = new AspenError("unavailable", "this node itself", { details: { isOwnAddress: true } });
    transport.connect = (to, limits) => (to === name ? Promise.reject(ownAddress) : connect(addressOf(to), limits));
    const deps = {
      clock: this.clock,
      random: this.random,
      logger: SILENT_LOGGER,
      gate,
      transport,
      machine,
      initialMembers: stored.initialMembers,
      snapshot: stored.snapshot,
      logStore: opened.store,
      acceptChangedOutcomes: options.acceptChangedOutcomes,
      initial: saveInitial(machine),
      admissionKey: ClusterSecret.parse(secret.repeat(32)).admissionKey(),
      peers: peers.map((peer) => ({ name: peer, address: peer })),
      onError: (error: Error) => void this.warnings.push(error.message),
      onWaiting: (reason: string) => void (this.waitingFor = reason),
      writeInitialMembers: async (initialMembers: readonly PeerId[]) => void (stored.initialMembers = initialMembers),
      writeSnapshot: async (bytes: Uint8Array) => {
        if (stored.isFull) throw Object.assign(new Error("no space"), { code: "ENOSPC" });
        crash.signal.throwIfAborted();
        stored.snapshot = bytes;
      },
      release: () => opened.store.close(),
      raft: { compactionEntries: 8, retainedEntriesMin: 2, retainedBytesMax: 200 },
    };
    const node = (await startNode(deps, options)) as Replicated<State, Command, Result>;
    this.#nodes.set(name, node);
    return node;
  }

  /** Like `kill -9`: connections break, and no last snapshot is written. */
  async crash(name: string): Promise<void> {
    this.#crashes.get(name)?.abort();
    await this.run(Promise.all([this.network.crash(this.stored(name).peerId), this.close(name)]));
  }

  close(name: string): Promise<void> {
    const node = this.node(name);
    this.#nodes.delete(name);
    return node.close();
  }

  /** Bytes from `from` to `to` wait until the network heals. */
  stall(from: string, to: string, isOneWay = false): void {
    this.network.partition(this.stored(from).peerId, this.stored(to).peerId, {
      how: "stall",
      direction: isOneWay ? "left_to_right" : "both",
    });
  }
}
