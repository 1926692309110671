import { AspenCluster } from "../harness/aspen-cluster.ts";
import { ChildProgram } from "../harness/child-program.ts";
import type { LoopReport } from "../harness/closed-loop.ts";
import { EtcdCluster } from "../etcd/cluster.ts";
import { aspenTarget, etcdTarget, type Target } from "./connections.ts";
import type { LoadGenerator } from "./generator.ts";
import type { Load, SystemName } from "./rows.ts";
import type { Run } from "./run.ts";

interface Cluster {
  readonly pids: readonly number[];
  target(): Promise<Target>;
  stop(): Promise<void>;
}

/** The time that a load may take beyond its warm-up and duration, for connecting and for the last responses. */
const LOAD_MARGIN_MS = 180_000;

/** Three nodes of Aspen or of etcd, and the process that puts load on them. */
export class System {
  readonly name: SystemName;
  readonly cluster: Cluster;
  readonly #generator = new ChildProgram<LoadGenerator>(new URL("./generator.ts", import.meta.url));

  private constructor(name: SystemName, cluster: Cluster) {
    this.name = name;
    this.cluster = cluster;
  }

  static async start(name: SystemName, { clientUrl, installed }: Run): Promise<System> {
    if (name === "aspen") {
      const aspen = await AspenCluster.start(3, [], installed);
      const target = async () => aspenTarget(aspen, clientUrl);
      return new System(name, { pids: aspen.pids, target, stop: () => aspen.stop() });
    }
    const etcd = await EtcdCluster.start({ hasTls: name === "etcd-tls" });
    return new System(name, {
      pids: etcd.members.flatMap(({ process }) => process.pid ?? []),
      // The client connects to the leader, because a follower would have to forward each request.
      target: async () => etcdTarget(etcd, await etcd.leader()),
      stop: async () => etcd.servers.stop(),
    });
  }

  async measure(load: Load, unitMs: number): Promise<LoopReport> {
    const plan = { target: await this.cluster.target(), serverPids: this.cluster.pids, load, unitMs };
    return this.#generator.callWithin((load.warmUp + load.duration) * unitMs + LOAD_MARGIN_MS, "runLoad", plan);
  }

  async stop(): Promise<void> {
    await this.#generator.stop();
    await this.cluster.stop();
  }
}
