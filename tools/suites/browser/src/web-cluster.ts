import { ProcessCluster, type NodeProcess } from "@aspenjs/e2e/process-cluster";
import { freePort } from "../../../support/helpers/free-ports.ts";

type Client = Awaited<ReturnType<ProcessCluster["connect"]>>;

/** Node processes that talk to each other over TCP, and listen for WebSockets too. A node keeps its ports when it restarts. */
export class WebCluster {
  readonly processes: ProcessCluster;
  /** An administrator's client in the test's process. */
  readonly client: Client;

  private constructor(processes: ProcessCluster, client: Client) {
    this.processes = processes;
    this.client = client;
  }

  /** @param flags for each `aspen-node` */
  static async form(count: number, flags: readonly string[] = []): Promise<WebCluster> {
    const flagsOf = async () => ["--listen", `/ip4/127.0.0.1/tcp/${await freePort()}/ws`, ...flags];
    const processes = await ProcessCluster.form(count, flagsOf);
    try {
      return new WebCluster(processes, await processes.connect({ deadlineMs: 60_000 }));
    } catch (error) {
      await processes.close();
      throw error;
    }
  }

  /** The WebSocket address of each node, with its peer id. */
  get addresses(): string[] {
    const all = [...this.processes.nodes.values()].flatMap((node) => node.record.addresses);
    return all.filter((address) => address.includes("/ws/"));
  }

  /** An administrator's ticket with the WebSocket addresses only. */
  ticket(): string {
    return this.processes.ticket(this.addresses);
  }

  /** Kills the leader with SIGKILL, and returns its process, whose `start` restarts it. */
  async killLeader(): Promise<NodeProcess> {
    const leader = await this.processes.leader(this.client);
    await leader.kill();
    return leader;
  }

  close(): Promise<void> {
    return this.processes.close();
  }
}
