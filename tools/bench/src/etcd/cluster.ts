import { spawnSync, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { get as httpGet, type IncomingMessage } from "node:http";
import { get as httpsGet } from "node:https";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { createSecureContext, type SecureContext } from "node:tls";
import { freePorts } from "../../../support/helpers/free-ports.ts";
import { HOST, runProgram, Servers, untilReady } from "../harness/servers.ts";
import { EtcdClient } from "./client.ts";
import { ETCD_PROGRAM, etcdTool, etcdVersion, isEtcdAtLeast } from "./installation.ts";

export interface EtcdMember {
  readonly name: string;
  readonly clientPort: number;
  readonly peerUrl: string;
  readonly process: ChildProcess;
}

const CERTIFICATE = "certificate.pem";
const KEY = "key.pem";
const BACKUP = "backup.db";
const STATUS_MS_MAX = 2_000;
/** The largest database size that etcd recommends. Its default of 2 GiB would end a long load of large values. */
const QUOTA_BYTES = 8 * 2 ** 30;

/** etcd on loopback. With TLS, clients and peers authenticate by a certificate, as they do with Aspen. */
export class EtcdCluster {
  readonly members: EtcdMember[] = [];
  readonly servers = new Servers(ETCD_PROGRAM);
  #secureContext: SecureContext | undefined;

  /** Resolves when there is a leader. The processes and their files are removed on disposal, or on exit. */
  static async start({ hasTls = false, memberCount = 3 } = {}): Promise<EtcdCluster> {
    etcdVersion();
    const cluster = new EtcdCluster();
    try {
      if (hasTls) cluster.#secureContext = createCertificate(cluster.servers.directory);
      const ports = await freePorts(3 * memberCount);
      const peers = ports.slice(0, memberCount).map((port, index) => `node${index}=${cluster.#urlOf(port)}`);
      for (let index = 0; index < memberCount; index += 1) {
        const ownPorts = ports.filter((_, position) => position % memberCount === index);
        cluster.#startMember(`node${index}`, ownPorts, [`--initial-cluster=${peers.join(",")}`]);
      }
      await cluster.leader();
      return cluster;
    } catch (error) {
      cluster.servers.stop();
      throw error;
    }
  }

  connect(member: EtcdMember): EtcdClient {
    return new EtcdClient(member.clientPort, this.#secureContext);
  }

  /** Waits until the cluster has a leader, and returns that member. */
  leader(): Promise<EtcdMember> {
    return untilReady(this.servers, async () => {
      for (const member of this.members) {
        const client = this.connect(member);
        const timer = setTimeout(() => client.close(), STATUS_MS_MAX);
        try {
          if (await client.isLeader()) return member;
        } finally {
          clearTimeout(timer);
          client.close();
        }
      }
      return undefined;
    });
  }

  /** The folder that another process passes to `secureContextIn` to connect, or `undefined` without TLS. */
  get certificateDirectory(): string | undefined {
    return this.#secureContext === undefined ? undefined : this.servers.directory;
  }

  async backUp(member: EtcdMember): Promise<void> {
    const tls =
      this.#secureContext === undefined ? [] : [`--cacert=${CERTIFICATE}`, `--cert=${CERTIFICATE}`, `--key=${KEY}`];
    const endpoint = `--endpoints=${this.#urlOf(member.clientPort)}`;
    await runProgram([etcdTool("etcdctl"), endpoint, ...tls, "snapshot", "save", BACKUP], {
      cwd: this.servers.directory,
    });
  }

  async killAll(): Promise<void> {
    for (const { process } of this.members.splice(0)) if (process.kill("SIGKILL")) await once(process, "exit");
  }

  /** Makes the data directory of a new cluster from the backup. @returns a function that starts its only member */
  async restore(): Promise<() => EtcdMember> {
    const ports = await freePorts(3);
    const peerUrl = this.#urlOf(ports[0] ?? 0);
    const flags = [
      "--name=restored",
      "--data-dir=restored.etcd",
      `--initial-cluster=restored=${peerUrl}`,
      `--initial-advertise-peer-urls=${peerUrl}`,
    ];
    await runProgram([etcdTool("etcdutl"), "snapshot", "restore", BACKUP, ...flags], { cwd: this.servers.directory });
    return () => this.#startMember("restored", ports, []);
  }

  /** Announces a learner to the cluster. @returns a function that starts it */
  async addLearner(): Promise<() => EtcdMember> {
    const ports = await freePorts(3);
    const learner = { name: "learner", peerUrl: this.#urlOf(ports[0] ?? 0) };
    const leader = await this.leader();
    const client = this.connect(leader);
    const announce = () => client.call("/etcdserverpb.Cluster/MemberAdd", learner.peerUrl, 1);
    await untilReady(this.servers, announce).finally(() => client.close());
    // A starting learner exits unless its peers list it as a member and have agreed on a cluster version.
    await untilReady(this.servers, async () => {
      const members = await this.#askPeer(leader, "/members");
      const version = await this.#askPeer(leader, "/version");
      return members.includes(`"${learner.peerUrl}"`) && /"etcdcluster":"\d/.test(version);
    });
    const peers = [...this.members, learner].map(({ name, peerUrl }) => `${name}=${peerUrl}`);
    const flags = [`--initial-cluster=${peers.join(",")}`, "--initial-cluster-state=existing"];
    return () => this.#startMember(learner.name, ports, flags);
  }

  [Symbol.dispose](): void {
    this.servers.stop();
  }

  async #askPeer({ peerUrl }: EtcdMember, path: string): Promise<string> {
    const secureContext = this.#secureContext;
    const options = { agent: false, secureContext, signal: AbortSignal.timeout(STATUS_MS_MAX) };
    const request = (secureContext === undefined ? httpGet : httpsGet)(`${peerUrl}${path}`, options);
    const [response] = (await once(request, "response")) as [IncomingMessage];
    return text(response);
  }

  #startMember(name: string, ports: readonly number[], flags: readonly string[]): EtcdMember {
    const [peerPort = 0, clientPort = 0, httpPort = 0] = ports;
    const peerUrl = this.#urlOf(peerPort);
    const tlsFlags = [
      `cert-file=${CERTIFICATE}`,
      `key-file=${KEY}`,
      `trusted-ca-file=${CERTIFICATE}`,
      "client-cert-auth",
    ];
    const process = this.servers.start([
      `--name=${name}`,
      `--listen-peer-urls=${peerUrl}`,
      `--initial-advertise-peer-urls=${peerUrl}`,
      `--listen-client-urls=${this.#urlOf(clientPort)}`,
      `--advertise-client-urls=${this.#urlOf(clientPort)}`,
      `--quota-backend-bytes=${QUOTA_BYTES}`,
      // HTTP gets its own port, as etcd recommends, because gRPC over TLS is slower on a port that it shares with HTTP.
      ...(isEtcdAtLeast("3.5.8") ? [`--listen-client-http-urls=${this.#urlOf(httpPort)}`] : []),
      ...(this.#secureContext === undefined ? [] : tlsFlags.flatMap((flag) => [`--${flag}`, `--peer-${flag}`])),
      ...flags,
    ]);
    const member = { name, clientPort, peerUrl, process };
    this.members.push(member);
    return member;
  }

  #urlOf(port: number): string {
    return `${this.#secureContext === undefined ? "http" : "https"}://${HOST}:${port}`;
  }
}

/** One self-signed certificate for all members and clients, on the curve for which Go and OpenSSL are fastest. */
function createCertificate(directory: string): SecureContext {
  const request = "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 -subj /CN=bench";
  const commandLine = `${request} -addext subjectAltName=IP:${HOST} -keyout ${KEY} -out ${CERTIFICATE}`;
  const { status, error, stderr } = spawnSync("openssl", commandLine.split(" "), { cwd: directory, encoding: "utf8" });
  if (status !== 0) throw new Error(`etcd with TLS needs openssl to make a certificate: ${error?.message ?? stderr}`);
  return secureContextIn(directory);
}

export function secureContextIn(directory: string): SecureContext {
  const cert = readFileSync(join(directory, CERTIFICATE));
  return createSecureContext({ cert, ca: cert, key: readFileSync(join(directory, KEY)) });
}
