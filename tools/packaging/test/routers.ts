/** A small internet of network namespaces, without a route to anything else. */
import { execFile, execFileSync, spawn, spawnSync, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { basename, delimiter, dirname, join } from "node:path";
import { promisify } from "node:util";

const PROBE = "iptables -t nat -A POSTROUTING -j MASQUERADE; conntrack -F; tcpdump --version; ip link";
export const hasRouters = spawnSync("unshare", ["--net", "sh", "-ec", PROBE]).status === 0;

/** Host 9 is `relay.example.org`. Host N is 192.168.N.2, behind a router whose outside address is 198.51.100.N. */
export const PUBLIC = 9;

export interface Program {
  readonly output: () => string;
  /** @returns the exit code */
  readonly kill: (signal?: NodeJS.Signals) => Promise<unknown>;
}

export class Routers {
  readonly #directory: string;
  readonly #env: NodeJS.ProcessEnv;
  readonly #spaces: string[] = [];
  readonly #programs: Program[] = [];

  constructor(project: string) {
    this.#directory = mkdtempSync(join(project, "routers-"));
    const folders = [join(project, "node_modules/.bin"), dirname(process.execPath), process.env["PATH"]];
    this.#env = { PATH: folders.join(delimiter), HOME: this.#directory, LC_ALL: "C.UTF-8" };
    writeFileSync(join(this.#directory, "hosts"), `127.0.0.1 localhost\n198.51.100.${PUBLIC} relay.example.org\n`);
  }

  build(homes: readonly number[], masquerade: string): void {
    this.#add("net", "ip link add br0 type bridge; ip link set br0 up");
    this.#addPublic(PUBLIC, PUBLIC);
    for (const home of homes) {
      this.#addPublic(`router${home}`, home);
      this.#add(
        home,
        `ip link add eth0 type veth peer name lan netns ${this.#name(`router${home}`)}
        ip address add 192.168.${home}.2/24 dev eth0; ip link set eth0 up; ip route add default via 192.168.${home}.1`,
      );
      // The INPUT rule drops unsolicited packets. Otherwise the first packet from outside would occupy its port in the
      // router's NAT table.
      this.configure(
        `router${home}`,
        `ip address add 192.168.${home}.1/24 dev lan; ip link set lan up
        ip route add blackhole default; echo 1 > /proc/sys/net/ipv4/ip_forward
        iptables -t nat -A POSTROUTING -o wan -j MASQUERADE ${masquerade}; iptables -A INPUT -i wan -j DROP
        iptables -A FORWARD -i wan -m conntrack ! --ctstate ESTABLISHED,RELATED -j DROP`,
      );
    }
  }

  configure(space: string | number, script: string): void {
    execFileSync("ip", ["netns", "exec", this.#name(space), "sh", "-ec", script], { stdio: "pipe" });
  }

  path(host: number, file = ""): string {
    return join(this.#directory, String(host), file);
  }

  async run(host: number, script: string): Promise<string> {
    const options = { cwd: this.path(host), env: this.#env, timeout: 300_000 };
    return (await promisify(execFile)("ip", this.#words(host, script), options)).stdout.trim();
  }

  start(host: number, command: string): Program {
    const child: ChildProcess = spawn("ip", this.#words(host, `exec ${command} 2>&1`), {
      cwd: this.path(host),
      env: this.#env,
    });
    let output = "";
    child.stdout?.on("data", (bytes: Buffer) => (output += bytes.toString()));
    const ended = once(child, "exit");
    const kill = async (signal: NodeJS.Signals = "SIGKILL"): Promise<unknown> => {
      child.kill(signal);
      return (await ended)[0];
    };
    const program = { output: () => output, kill };
    this.#programs.push(program);
    return program;
  }

  /** The CPU time that the processes on these hosts have used. */
  cpuSeconds(hosts: readonly number[]): number {
    const pids = hosts.flatMap(
      (host) => String(execFileSync("ip", ["netns", "pids", this.#name(host)])).match(/\d+/g) ?? [],
    );
    const ticks = pids.flatMap((pid) => readFileSync(`/proc/${pid}/stat`, "utf8").split(" ").slice(13, 15));
    return ticks.reduce((sum, count) => sum + Number(count), 0) / 100;
  }

  get lastOutputs(): string {
    return this.#programs.map(({ output }) => output().slice(-1_500)).join("\n---\n");
  }

  async close(): Promise<void> {
    await Promise.all(this.#programs.map(({ kill }) => kill()));
    for (const name of this.#spaces) execFileSync("ip", ["netns", "delete", name]);
    rmSync(this.#directory, { recursive: true, maxRetries: 10 });
  }

  /**
   * Returns the arguments for `ip` that run a script on a host. Replacing `/etc/hosts` affects only that script,
   * because `ip netns exec` gives each command its own mounts.
   */
  #words(host: number, script: string): string[] {
    return ["netns", "exec", this.#name(host), "bash", "-ec", `mount --bind ../hosts /etc/hosts; ${script}`];
  }

  #addPublic(space: string | number, host: number): void {
    this.#add(
      space,
      `ip link add wan type veth peer name v${host} netns ${this.#name("net")}
      ip address add 198.51.100.${host}/24 dev wan; ip link set wan up`,
    );
    this.configure("net", `ip link set v${host} master br0 up`);
    mkdirSync(this.path(host));
  }

  #add(space: string | number, script: string): void {
    execFileSync("ip", ["netns", "add", this.#name(space)]);
    this.#spaces.push(this.#name(space));
    this.configure(space, `ip link set lo up; ${script}`);
  }

  #name(space: string | number): string {
    return `${basename(this.#directory)}-${space}`;
  }
}
