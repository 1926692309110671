import { fork, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import type { LoopReport } from "../closed-loop.ts";
import { EtcdCluster, type EtcdMember } from "../etcd/cluster.ts";
import { AspenCluster } from "./aspen-cluster.ts";
import type { Target } from "./connections.ts";
import type { LoadAnswer, LoadOrder } from "./generator.ts";
import type { Load, SystemName } from "./rows.ts";

interface Cluster {
  readonly pids: readonly number[];
  target(): Promise<Target>;
  stop(): Promise<void>;
}

/** For connecting, and for the last answers. */
const LOAD_MARGIN_MS = 180_000;

/** Three nodes of Aspen or of etcd, and the process that puts load on them. */
export class System {
  readonly name: SystemName;
  readonly cluster: Cluster;
  readonly #generator: ChildProcess;

  private constructor(name: SystemName, cluster: Cluster) {
    this.name = name;
    this.cluster = cluster;
    this.#generator = fork(new URL("./generator.ts", import.meta.url), { serialization: "advanced" });
  }

  static async start(name: SystemName, clientUrl: string): Promise<System> {
    if (name === "aspen") {
      const aspen = await AspenCluster.start(3, clientUrl);
      return new System(name, { pids: aspen.pids, target: async () => aspen.target(), stop: () => aspen.stop() });
    }
    const etcd = await EtcdCluster.start({ hasTls: name === "etcd-tls" });
    return new System(name, {
      pids: etcd.members.flatMap(({ process }) => process.pid ?? []),
      // A follower would have to forward each request.
      target: async () => etcdTarget(etcd, await etcd.leader()),
      stop: async () => etcd.stop(),
    });
  }

  async measure(load: Load, unitMs: number): Promise<LoopReport> {
    const order: LoadOrder = { target: await this.cluster.target(), serverPids: this.cluster.pids, load, unitMs };
    if (!this.#generator.connected) throw new Error("the load generator has ended");
    this.#generator.send(order);
    const signal = AbortSignal.timeout(Math.ceil((load.warmUp + load.duration) * unitMs) + LOAD_MARGIN_MS);
    const [answer] = (await once(this.#generator, "message", { signal }).catch((cause: unknown) => {
      // Its answer could be taken for that of the next load.
      this.#generator.kill("SIGKILL");
      throw new Error("the load generator did not answer", { cause });
    })) as [LoadAnswer];
    if ("failure" in answer) throw new Error(answer.failure);
    return answer.report;
  }

  async stop(): Promise<void> {
    this.#generator.kill("SIGKILL");
    await this.cluster.stop();
  }
}

export function etcdTarget({ certificateDirectory }: EtcdCluster, member: EtcdMember): Target {
  return { kind: "etcd", port: member.clientPort, certificateDirectory };
}
