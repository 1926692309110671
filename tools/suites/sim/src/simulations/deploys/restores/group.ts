import type { ClusterSecret } from "@aspenjs/protocol";
import type { CrashKind } from "@aspenjs/simulation/internal";
import { VirtualDiscovery } from "../virtual-discovery.ts";
import { Instance, type InstanceRun } from "./instance.ts";
import type { DestinationFault } from "./virtual-destination.ts";

/** The ways in which instances find each other. */
export const PEERS = ["list", "one name", "discovery"] as const;
export type Peers = (typeof PEERS)[number];

type GroupRun = InstanceRun & { readonly peers: Peers };

const VOTERS = 3;
const NAME_DELAY_US_MAX = 600_000;

/** Instances that reach each other. Different groups meet only at the destination. */
export class Group {
  /** The instances whose disks exist, whether they run or not. */
  instances: readonly Instance[];
  restore: "latest" | "none" | undefined = "latest";
  /** The secret that new instances are given. */
  secret: ClusterSecret;
  /** Since when all instances have served without a fault, if they do. */
  steadySinceMs: number | undefined;
  #fault: DestinationFault | undefined;
  readonly #run: GroupRun;
  readonly #name: string;
  readonly #discovery: VirtualDiscovery;

  constructor(run: GroupRun, secret = run.secret) {
    const { world, random } = run;
    this.secret = secret;
    this.#run = run;
    this.#name = `app-${run.instances.length}`;
    this.#discovery = new VirtualDiscovery(world.time, world.network.conditions, random.child(this.#name));
    this.instances = Array.from({ length: VOTERS + random.pick([0, 0, 0, 1, 2]) }, () => this.#create(run.newHost()));
  }

  /** What is wrong with the way from this group to the destination. */
  get fault(): DestinationFault | undefined {
    return this.#fault;
  }

  set fault(fault: DestinationFault | undefined) {
    this.#fault = fault;
    this.steadySinceMs = undefined;
  }

  /** Starts those of the instances that are down. */
  start(instances = this.instances): void {
    const { world, random, peers } = this.#run;
    const names = peers === "one name" ? [this.#name] : this.instances.map(({ host }) => `copy-${host}`);
    for (const instance of instances.filter(({ isDown }) => isDown)) {
      if (peers === "discovery") instance.openWithDiscovery(this.#discovery, { voters: VOTERS });
      else {
        instance.open(
          names.map((name) => `/dns/${name}/tcp/7600`),
          { voters: VOTERS },
        );
      }
    }
    world.time.after(random.below(NAME_DELAY_US_MAX), () => {
      const hosts = this.instances.flatMap(({ machine, host }) => (machine.placement === undefined ? [] : host));
      for (const host of hosts) world.network.names.set(`copy-${host}`, [`10.0.0.${host}`]);
      world.network.names.set(
        this.#name,
        random.shuffled(hosts).map((host) => `10.0.0.${host}`),
      );
    });
  }

  async startOneByOne(): Promise<void> {
    const { random } = this.#run;
    const pauseMsMax = random.pick([1, 300, 2_000]);
    for (const instance of random.shuffled(this.instances)) {
      await this.#run.pass(random.below(pauseMsMax));
      this.start([instance]);
    }
  }

  /** Stops the instances, and puts empty ones in their places, without starting those. */
  async loseDisks(how: "close" | CrashKind, lost = this.instances): Promise<void> {
    const run = this.#run;
    await run.stop(lost, how);
    const keepsHosts = run.peers === "list" || run.random.below(2) === 0;
    this.instances = this.instances.map((each) =>
      lost.includes(each) ? this.#create(keepsHosts ? each.host : run.newHost()) : each,
    );
  }

  #create(host: number): Instance {
    const instance = new Instance(this.#run, this, host);
    this.#run.instances.push(instance);
    return instance;
  }
}
