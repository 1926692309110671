import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, onTestFailed, onTestFinished, test } from "vitest";
import { requireCommand } from "../../support/helpers/run-command.ts";
import { ROOT_DIRECTORY } from "../../support/helpers/workspace.ts";
import { NPM_FLAGS } from "../checks.ts";
import { installFromGit } from "../git-installation.ts";
import { hasRouters, PUBLIC, Routers, type Program } from "./routers.ts";

const GUIDE = readFileSync(join(ROOT_DIRECTORY, "docs/guides/routers.md"), "utf8");
const [RELAY = "", FIRST = "", OTHER = "", STATUS = ""] = Array.from(
  GUIDE.matchAll(/```sh\n(.+)/g),
  ([, line]) => line,
);
const ASPEN = "ASPEN_TICKET=$(cat ticket) aspen";
const NODES = [1, 2, 3];
const CLIENT = 4;
const PATIENT = { timeout: 120_000, interval: 250 };
const WRITER = `import { readFileSync } from "node:fs";
import { connect } from "aspen";
const client = await connect(readFileSync("ticket", "utf8").trim(), { deadlineMs: 60000 });
for (let count = 0; count < 10000; count += 1) {
  const startMs = Date.now();
  await client.put("count", String(count), { deadlineMs: 60000 });
  console.log("wrote in", Date.now() - startMs);
  await new Promise((resolve) => setTimeout(resolve, 100));
}`;
const EMBEDDED = `import { open } from "aspen";
const client = await open({ directory: "aspen-data", [process.argv[2]]: process.argv[3] });
process.once("SIGTERM", () => client.close());
process.once("SIGINT", () => process.exit(7));
console.log("open");`;
const REOPENING = `import { open } from "aspen";
let thread, onError, client;
process.on("worker", (worker) => (thread = worker));
const reopen = async () => {
  client = await open({ directory: "aspen-data", iroh: process.argv[2], onError: (error) => onError(error) });
};
await reopen();
await client.put("key", "kept");
await client.close();
await reopen();
console.log(await new Promise((resolve) => ((onError = ({ code }) => resolve(code)), thread.terminate())));
await reopen();
process.once("SIGINT", () => Promise.reject(new Error("a bug")));
console.log("open");`;

interface NodeStatus {
  readonly peerId: string;
  readonly kind: string;
  readonly role?: string;
  readonly term?: number;
  readonly links?: readonly { readonly link: string }[];
}

const INSTALL_MS_MAX = 1_200_000;

let scratch: string;
let project: string;
let net: Routers;

describe.skipIf(!hasRouters)("the installed package, behind routers", () => {
  beforeAll(async () => {
    scratch = mkdtempSync(join(tmpdir(), "aspen-routers-"));
    // A project that has `aspen` and iroh already saves minutes.
    project = process.env["ASPEN_ROUTERS_PROJECT"] ?? (await install());
  }, INSTALL_MS_MAX);
  afterAll(() => rmSync(scratch, { recursive: true }), INSTALL_MS_MAX);

  test("the guide forms a cluster with direct links, which outlive the relay, and no other host is contacted", async () => {
    build();
    const hosts = [...NODES, CLIENT, PUBLIC];
    const captures = hosts.map((host) => net.start(host, "tcpdump -Z root -n -U -s 96 -i any -w capture tcp or udp"));
    for (const capture of captures) await printed(capture, "listening on");
    const { relay } = await followGuide();
    await linksBecome("direct");
    expect(await net.run(PUBLIC, "ls")).toBe("capture\nrelay.token");
    const writer = await startWriter();
    await relay.kill();
    // For longer than any timeout of a path or a session.
    await slowestOfNext(writer, 350);
    await startRelay();
    await linksBecome("direct");

    for (const capture of captures) await capture.kill("SIGINT");
    const lists = await Promise.all(
      hosts.map((host) => net.run(host, "tcpdump -Z root -nqr capture | grep -oP '> \\K\\S+(?=:)' | sort -u")),
    );
    const targets = [...new Set(lists.flatMap((list) => list.split("\n")))];
    expect(targets).toContain("198.51.100.9.7700");
    expect(targets.filter((target) => /\.(53|853|5350|5351|5353)$/.test(target))).toEqual([]);
    // The binding has no switch for its search for the local router.
    expect(targets.filter((target) => !/^(198\.51\.100\.\d|192\.168\.\d\.2)\.\d+$/.test(target))).toEqual([
      "239.255.255.250.1900",
    ]);
    // Each such packet begins with "M-SE", of M-SEARCH, and cannot pass a router.
    const others = "dst 239.255.255.250 and not (udp and udp[8:4] = 0x4d2d5345 and ip[8] = 1)";
    for (const host of hosts) expect(await net.run(host, `tcpdump -Z root -nqr capture '${others}'`)).toBe("");
  });

  test("a value of 50 MB arrives without an election, and a node returns after a new outside address or a crash", async () => {
    build();
    const { nodes, commands } = await followGuide();
    await linksBecome("direct");
    const terms = (await status()).map(({ term }) => term);
    await net.run(CLIENT, "head -c 50000000 /dev/urandom > value");
    const before = net.cpuSeconds(NODES);
    const put = `TIMEFORMAT=%U+%S; { time ${ASPEN} kv put large --file value > /dev/null; } 2>&1`;
    await timed("50 MB", async () => console.log(`CPU of the client: ${await net.run(CLIENT, put)} s`));
    console.log(`CPU of the nodes: ${(net.cpuSeconds(NODES) - before).toFixed(1)} s`);
    await net.run(CLIENT, `${ASPEN} kv get large -o raw | cmp - value`);
    expect((await status()).map(({ term }) => term)).toEqual(terms);

    const writer = await startWriter();
    const moved = await leader();
    net.configure(
      `router${moved}`,
      "ip -4 address flush dev wan; ip address add 198.51.100.77/24 dev wan; conntrack -F",
    );
    await timed("return at a new address", async () => {
      console.log(`failover after a new address: ${await slowestOfNext(writer, 10)} ms`);
      await expect.poll(async () => new Set((await status()).map(({ term }) => term)).size, PATIENT).toBe(1);
      await linksBecome("direct");
    });

    const killed = await leader();
    await nodes[killed - 1]?.kill();
    console.log(`failover after a crash: ${await slowestOfNext(writer, 10)} ms`);
    const restarted = net.start(killed, commands[killed - 1] ?? "");
    await timed("return after a crash", () => linksBecome("direct"));
    expect(await restarted.kill("SIGTERM")).toBe(0);
  });

  test("with random ports the cluster works through the relay, and says so", async () => {
    build("--random-fully");
    const { nodes } = await followGuide();
    await linksBecome("relayed");
    const table = await net.run(CLIENT, `${STATUS} -o table`);
    expect(table).toMatch(/LINKS.*\n.* relayed /);
    expect(table).not.toContain("token");
    const dashboard = net.start(CLIENT, `env TERM=xterm script -qc 'stty cols 120 rows 40; ${ASPEN} tui' /dev/null`);
    await printed(dashboard, "relayed");
    await dashboard.kill();
    const writer = await startWriter();
    await nodes[(await leader()) - 1]?.kill();
    console.log(`failover through the relay: ${await slowestOfNext(writer, 10)} ms`);
  });

  test("two copies of a document that were changed offline synchronize", async () => {
    build();
    const { url } = await startRelay();
    await net.run(1, "aspen doc create ./a.aspendoc");
    const listen = () =>
      printed(net.start(1, `aspen doc sync a.aspendoc --listen 0.0.0.0:7600 --iroh ${url}`), "/iroh");
    const listener = await listen();
    await net.run(2, `aspen doc join b.aspendoc ${await net.run(1, "aspen doc share a.aspendoc -o raw")}`);
    await listener.kill("SIGINT");
    await net.run(1, "aspen doc set a.aspendoc one 1");
    await net.run(2, "aspen doc set b.aspendoc two 2");
    await listen();
    await timed("doc sync past TCP", () => net.run(2, "aspen doc sync b.aspendoc"));
    expect(listener.output()).not.toContain("token");
    expect(await net.run(2, "aspen doc get b.aspendoc one -o raw")).toBe("1");
    await expect.poll(() => net.run(1, "aspen doc get a.aspendoc two -o raw"), PATIENT).toBe("2");
  });

  test("embedded nodes form a cluster by a ticket, and their programs end", async () => {
    build();
    const { url } = await startRelay();
    writeFileSync(net.path(1, "../embedded.mjs"), EMBEDDED);
    const open = (host: number, option: string) => printed(net.start(host, `node ../embedded.mjs ${option}`), "open\n");
    const first = await open(1, `iroh ${url}`);
    const others = await Promise.all([2, 3].map((host) => open(host, "joinTicket $(cat ../1/aspen-data/join.ticket)")));
    await copyFromFirst("ticket", CLIENT);
    await linksBecome("direct");
    expect([await first.kill("SIGTERM"), await others[0]?.kill("SIGINT"), await others[1]?.kill("SIGINT")]).toEqual([
      0, 7, 7,
    ]);
  });

  test("a program outlives the thread of its node and the process of iroh, and leaves no process", async () => {
    build();
    const { url } = await startRelay();
    writeFileSync(net.path(1, "reopening.mjs"), REOPENING);
    const program = await printed(net.start(1, `node reopening.mjs ${url}`), "internal\nopen\n");
    await copyFromFirst("ticket", CLIENT);
    const read = () => net.run(CLIENT, `${ASPEN} kv get key -o raw`);
    expect(await read()).toBe("kept");
    const udpOwners = () => net.run(1, "ss -uanpH | grep -oP 'pid=\\K\\d+' | sort -u");
    await expect.poll(udpOwners, PATIENT).toMatch(/^\d+$/);
    await net.run(1, `kill -KILL ${await udpOwners()}`);
    await expect.poll(read, PATIENT).toBe("kept");
    expect(await program.kill("SIGINT")).toBe(1);
    await expect.poll(udpOwners, PATIENT).toBe("");
  });

  test("a node joins past silent TCP addresses, and no log, report or error has the token", async () => {
    build();
    const { url, relay } = await startRelay();
    const node = "aspen-node --log-level debug --listen :7600";
    const first = net.start(1, `${node} --founding-nodes 1 --iroh ${url}`);
    await copyFromFirst("ticket", CLIENT);
    await copyFromFirst("join.ticket", 2);
    const second = net.start(2, `${node} --join-ticket-file join.ticket`);
    await timed("joining past TCP", () => printed(second, "joined"));
    const shown = /[^"]+\/iroh\/[^"]+/.exec(JSON.stringify(await status()))?.[0];
    await net.run(CLIENT, `${ASPEN} cluster metrics --endpoint ${shown}`);
    const texts = [await net.run(3, `aspen-node --iroh ${url} --print-config`)];
    const collect = async (command: string) => texts.push(await net.run(CLIENT, `${command} 2>&1 || true`));
    for (const words of ["cluster status", "cluster members", "cluster nodes", "cluster metrics", "health --cluster"]) {
      for (const format of ["json", "table"]) await collect(`${ASPEN} ${words} -o ${format}`);
    }
    expect(texts.join()).not.toContain("unknown command");
    await collect(`aspen doc sync a.aspendoc --iroh ${url}/path`);
    await collect(`aspen-node --irho=${url}`);
    await second.kill();
    await printed(first, "a dial failed");
    await relay.kill();
    await collect(`${STATUS} -o json`);
    const lines = [...texts, first.output(), second.output()].join("\n").split("\n");
    expect(lines.filter((line) => line.includes(new URL(url).username))).toEqual([]);
  });

  test("TCP is preferred where it reaches, and a second relay serves a client without UDP", async () => {
    build();
    const one = await startRelay();
    const two = await startRelay(RELAY.replace("7700", "7701"));
    net.start(1, `aspen-node --founding-nodes 2 --listen :7600 --iroh ${one.url},${two.url}`);
    await copyFromFirst("join.ticket", 1);
    net.start(1, "aspen-node --founding-nodes 2 --listen :7601 --data-dir second --join-ticket-file join.ticket");
    await copyFromFirst("ticket", CLIENT);
    await expect
      .poll(() => net.run(1, "ss -tnH state established '( sport = :7600 or sport = :7601 )'"), PATIENT)
      .not.toBe("");
    await one.relay.kill();
    net.configure(`router${CLIENT}`, "iptables -I FORWARD -p udp -j DROP");
    await timed("a command without UDP", () => net.run(CLIENT, `${ASPEN} kv put key value`));
  });

  test("the command line founds a cluster on QUIC alone", async () => {
    build();
    net.start(1, "aspen-node --listen /ip4/127.0.0.1/udp/7600/quic-v1");
    await copyFromFirst("node.json", 1);
    await net.run(
      1,
      "aspen cluster init --secret-file aspen-data/cluster.secret --node-file node.json; aspen kv put a b",
    );
  });

  test("errors name a wrong token, a clone, a stopped relay, and the package to install", async () => {
    build();
    const { url, relay } = await startRelay();
    await expect(net.run(2, FIRST)).rejects.toThrow("refuses the token");
    net.start(1, `aspen-node --founding-nodes 1 --iroh ${url}`);
    await copyFromFirst("ticket", CLIENT);
    await timed("a command", () => net.run(CLIENT, `${ASPEN} kv put key value`));
    await expect(net.run(3, `cp -a ../1/aspen-data .; aspen-node --iroh ${url}`)).rejects.toThrow("a clone");
    writeFileSync(net.path(CLIENT, "embedded.mjs"), EMBEDDED);
    for (const command of [RELAY, FIRST, STATUS, `node embedded.mjs iroh ${url}`]) {
      const without = net.run(CLIENT, `mount -t tmpfs none ${project}/node_modules/@number0; ${command}`);
      await expect(without).rejects.toThrow("npm install @number0/iroh@1.2.0");
    }
    await relay.kill();
    await expect(net.run(CLIENT, STATUS)).rejects.toThrow("relay.example.org:7700 cannot be reached");
  });
});

async function install(): Promise<string> {
  const cwd = await installFromGit(scratch);
  if (cwd === undefined) throw new Error("the installation from git has failed");
  expect(existsSync(join(cwd, "node_modules/@number0/iroh"))).toBe(false);
  await requireCommand(
    "npm",
    ["install", ...NPM_FLAGS, "--ignore-scripts", /npm install ([^`]+)/.exec(GUIDE)?.[1] ?? ""],
    { cwd, timeoutMs: 600_000 },
  );
  return cwd;
}

function build(masquerade = ""): void {
  net = new Routers(project);
  onTestFinished(() => net.close());
  onTestFailed(() => console.log(net.lastOutputs));
  net.build([...NODES, CLIENT], masquerade);
}

async function printed(program: Program, text: string): Promise<Program> {
  await expect.poll(program.output, PATIENT).toContain(text);
  return program;
}

async function startRelay(command = RELAY) {
  const relay = await printed(net.start(PUBLIC, command), "@relay");
  return { relay, url: relay.output().trim() };
}

async function followGuide() {
  const { relay, url } = await startRelay();
  const commands = [FIRST.replace(/http:\S+/, url), OTHER, OTHER];
  const nodes: Program[] = [];
  for (const host of NODES) {
    if (host > 1) await copyFromFirst("join.ticket", host);
    nodes.push(net.start(host, commands[host - 1] ?? ""));
  }
  await copyFromFirst("ticket", CLIENT);
  return { relay, nodes, commands };
}

async function copyFromFirst(file: string, host: number): Promise<void> {
  await expect.poll(() => existsSync(net.path(1, `aspen-data/${file}`)), PATIENT).toBe(true);
  await net.run(host, `cp -p ../1/aspen-data/${file} .`);
}

/** Asks until all members answer. */
async function status(): Promise<readonly NodeStatus[]> {
  let nodes: readonly NodeStatus[] = [];
  const ask = async () => {
    ({ nodes } = JSON.parse(await net.run(CLIENT, `${STATUS} -o json`)) as { nodes: NodeStatus[] });
    return nodes.filter(({ role }) => role === undefined);
  };
  await expect.poll(ask, PATIENT).toEqual([]);
  return nodes;
}

async function linksBecome(wanted: string): Promise<void> {
  const read = async () => (await status()).map(({ kind, links = [] }) => [kind, ...links.map(({ link }) => link)]);
  await expect.poll(read, { ...PATIENT, interval: 1_000 }).toEqual(NODES.map(() => ["voter", wanted, wanted]));
}

async function leader(): Promise<number> {
  const peerId = (await status()).find(({ role }) => role === "leader")?.peerId ?? "none";
  return NODES.find((host) => readFileSync(net.path(host, "aspen-data/node.json"), "utf8").includes(peerId)) ?? 0;
}

async function startWriter(): Promise<Program> {
  writeFileSync(net.path(CLIENT, "writer.mjs"), WRITER);
  const writer = net.start(CLIENT, "node writer.mjs");
  await slowestOfNext(writer, 60);
  return writer;
}

async function slowestOfNext(writer: Program, count: number): Promise<number> {
  const durations = () => Array.from(writer.output().matchAll(/^wrote in (\d+)\n/gm), ([, ms]) => Number(ms));
  const before = durations().length;
  await expect.poll(() => durations().length, PATIENT).toBeGreaterThanOrEqual(before + count);
  return Math.max(...durations().slice(before));
}

async function timed(title: string, work: () => Promise<unknown>): Promise<void> {
  const startMs = Date.now();
  await work();
  console.log(`${title}: ${Date.now() - startMs} ms`);
}
