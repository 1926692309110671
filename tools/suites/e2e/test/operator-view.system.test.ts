/** Follows the guide to deploying, with its file of settings and its tickets, and looks at what an operator is told. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { hostname, tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { connect } from "@aspenjs/embedded";
import { freePorts } from "@aspenjs/helpers/free-ports";
import { expect, onTestFinished, test } from "vitest";
import { expositionProblems } from "../../../../packages/prometheus/test/exposition-rules.ts";
import { fencedBlocks } from "../../../support/helpers/readme-example.ts";
import { CommandRun } from "../src/command-run.ts";

const WAIT = { timeout: 90_000, interval: 300 };
const NODE_MAIN = fileURLToPath(new URL("../../../../apps/node/src/main.ts", import.meta.url));
const GUIDE = fencedBlocks(await readFile(new URL("../../../../docs/operations/deploy.md", import.meta.url), "utf8"));
const blockWith = (text: string): string => GUIDE.find(({ code }) => code.includes(text))?.code ?? expect.unreachable();

/** Starts a node from the guide's file, with the paths and addresses of the test. */
async function startNode(root: string, addresses: readonly string[], number: number) {
  const settings = blockWith("/etc/aspen/aspen-node.toml\ndata-dir")
    .replace('"/var/lib/aspen"', JSON.stringify(join(root, `${number}`)))
    .replace('"/etc/aspen/cluster.secret"', JSON.stringify(join(root, "cluster.secret")))
    .replace('"/mnt/backups/aspen"', JSON.stringify(join(root, "backups")))
    .replace('":7600"', `"${addresses[number - 1]}"`)
    .replaceAll(/db-(\d)\.example\.com:7600/g, (_, peer) => `${addresses[Number(peer) - 1]}`);
  expect(settings.replaceAll(/#.*/g, "")).not.toMatch(/example\.com|:7600"|"\/(var\/lib|etc|mnt)\//);
  const file = join(root, `${number}.toml`);
  await writeFile(file, settings);
  const words = ["--conditions=@aspenjs/source", NODE_MAIN, "--config", file, "--exit-with-parent"];
  const child = spawn(process.execPath, words, { stdio: ["pipe", "ignore", "ignore"] });
  const exited = once(child, "exit");
  const kill = async (): Promise<void> => void (child.kill("SIGKILL"), await exited);
  onTestFinished(kill);
  await expect.poll(() => existsSync(join(root, `${number}`, "node.json")), WAIT).toBe(true);
  return { kill };
}

/** Runs the guide's command that writes this file, and returns the ticket. */
async function issue(root: string, file: string): Promise<string> {
  const line = new RegExp(`^npx aspen (cluster ticket .*) > ${file}$`, "m").exec(blockWith("> admin.ticket"));
  const words = line?.[1]?.split(" ").map((word) => (word.includes(".") ? join(root, word) : word)) ?? [];
  const { exitCode, output, errors } = await new CommandRun(words, { ticket: "" }).ended();
  expect(exitCode, errors).toBe(0);
  await writeFile(join(root, file), output, { mode: 0o600 });
  return output.trim();
}

test("health names the missing peer, and the admin ticket shows all members after its first node is lost", async () => {
  const root = await mkdtemp(join(tmpdir(), "aspen-operator-"));
  onTestFinished(() => rm(root, { recursive: true, maxRetries: 3 }));
  await writeFile(join(root, "cluster.secret"), "5e".repeat(32), { mode: 0o600 });
  const addresses = (await freePorts(3)).map((port) => `127.0.0.1:${port}`);
  const [first] = await Promise.all([1, 2].map((number) => startNode(root, addresses, number)));
  let ticket = await issue(root, "first.ticket");
  const aspen = async (...words: string[]) => (await new CommandRun(words, { ticket }).ended()).output;

  const waiting = new RegExp(`^(?![^]*(cluster init|add-learner))[^]*waits: .*${addresses[2]} cannot be reached`);
  await expect.poll(() => aspen("health", "--cluster"), WAIT).toMatch(waiting);
  await startNode(root, addresses, 3);
  await expect.poll(() => aspen("health", "--cluster", "-o", "raw"), WAIT).toBe("healthy\n");
  ticket = await issue(root, "admin.ticket");

  await using client = await connect(ticket);
  await client.put("small", "1");
  await client.put("large", "x".repeat(3_000_000));
  await using second = await connect(ticket, { endpoint: `${addresses[1]}` });
  const peerHosts = async () => (await second.checkState({ withDetails: true })).details?.node?.peerHosts;
  await expect.poll(peerHosts, WAIT).toHaveLength(2);
  const metrics = await aspen("metrics", "--cluster", "--no-coordination");
  expect(expositionProblems(metrics)).toEqual([]);
  for (const sample of [
    /_count\{node="\d+",kind="write"\} [1-9]/,
    /keys\S+ 2\n/,
    /clients\S+ [1-9]/,
    /memory_bytes\S+ \d{8}/,
  ]) {
    expect(metrics).toMatch(sample);
  }

  await first?.kill();
  const statuses = async () => (JSON.parse(await aspen("cluster", "status", "-o", "json")) as { nodes: unknown }).nodes;
  const down = expect.objectContaining({ hostName: hostname(), absence: "processGone" });
  const dataBytes = expect.toSatisfy((bytes: number) => bytes >= 3_000_000 && bytes < 4_000_000);
  const up = (role: string) => expect.objectContaining({ hostName: hostname(), role, keyCount: 2, dataBytes });
  await expect.poll(statuses, WAIT).toEqual(expect.arrayContaining([down, up("leader"), up("follower")]));
}, 300_000);
