/** The cluster of `examples/own-backends`, whose nodes run from the shipped bundles, and load their backends from sources. */
import { mkdtempSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFailed, onTestFinished, test, vi } from "vitest";
import { copyExamples, linkSources } from "../../../docs/manual/installation.ts";
import { ROOT_DIRECTORY } from "../../../support/helpers/workspace.ts";
import { Shell, type Job } from "../../help-examples/src/shell.ts";

const SLOW = { timeout: 300_000 };
const WAIT = { timeout: 120_000, interval: 100 };
const SECRET = "ab".repeat(32);
const quoted = (words: readonly string[]): string => words.map((word) => `"${word}"`).join(" ");

/** Lets the transport import the sources of packages, although the shipped thread runs without the flags of the test. */
const TRANSPORT_ON_SOURCES = `
  process.getBuiltinModule("node:module").registerHooks({
    resolve: (name, context, next) => next(name, { ...context, conditions: [...context.conditions, "@aspenjs/source"] }),
  });
  export const { transport } = await import("./example-transport.ts");`;

function createProject() {
  const directory = mkdtempSync(join(tmpdir(), "aspen-backends-"));
  const shell = new Shell(directory, { ...process.env, ASPEN_SECRET: SECRET });
  onTestFinished(() => shell.close().then(() => rmSync(directory, { recursive: true })));
  const installation = linkSources(directory);
  copyExamples("examples/own-backends", directory);
  writeFileSync(join(directory, "package.json"), '{"type":"module"}');
  renameSync(join(directory, "unix-transport.ts"), join(directory, "example-transport.ts"));
  writeFileSync(join(directory, "unix-transport.ts"), TRANSPORT_ON_SOURCES);
  const node = quoted(installation.node);
  const aspen = quoted([process.execPath, ...installation.aspen]);
  return { directory, shell, node, aspen, service: `${node} "${join(ROOT_DIRECTORY, "apps/node/src/main.ts")}"` };
}

function storedKeys(jobs: readonly Job[]): string[] {
  return jobs.flatMap(({ output }) => [...output.matchAll(/^stored (\S+)\n/gm)].map(([, key]) => key ?? ""));
}

test(
  "three log stores on an own transport lose no write through kills, a replacement and a restore",
  SLOW,
  async () => {
    const { directory, shell, node, aspen, service } = createProject();
    const lines = {
      a: `${service} --backends ./backends.ts --data-dir data/a --listen /unix/a --peers /unix/a,/unix/b,/unix/c`,
      b: `${node} app.ts b lmdb`,
      c: `${node} app.ts c segments`,
    };
    const jobs: Job[] = [];
    onTestFailed(() => console.error(jobs.map((job) => job.failure("printed").message).join("\n\n")));
    const start = (line: string): Job => jobs[jobs.push(shell.start(`exec ${line}`)) - 1] as Job;
    const running = { a: start(lines.a), b: start(lines.b), c: start(lines.c) };
    const writes = async (...names: readonly ("b" | "c")[]): Promise<void> => {
      const counts = () => names.map((name) => storedKeys([running[name]]).length);
      const before = counts();
      await vi.waitUntil(() => counts().every((count, at) => count >= (before[at] ?? 0) + 3), WAIT);
    };
    const voters = async (): Promise<string[]> => {
      const { nodes } = JSON.parse(await shell.run(`${aspen} cluster status --data-dir data/a --output json`));
      const members = nodes as { nodeId: string; kind: string; state: string }[];
      return members.filter(({ kind, state }) => kind === "voter" && state === "answered").map(({ nodeId }) => nodeId);
    };

    // Both applications write, so one of them at least does so at a follower. While a node is dead, a write needs both
    // other logs.
    await writes("b", "c");
    for (const name of ["a", "b", "c"] as const) {
      await running[name].kill();
      await writes(...(["b", "c"] as const).filter((other) => other !== name));
      running[name] = start(lines[name]);
      await writes("b", "c");
    }

    await vi.waitFor(async () => expect(await voters()).toHaveLength(3), WAIT);
    const first = await voters();

    await running.a.kill();
    rmSync(join(directory, "data/a"), { recursive: true });
    running.a = start(lines.a);
    await vi.waitFor(async () => {
      const now = await voters();
      expect([now.length, now.filter((id) => first.includes(id)).length]).toEqual([3, 2]);
    }, WAIT);
    await running.b.kill();
    await writes("c");

    const acknowledged = storedKeys(jobs);
    const missingIn = async (place: string): Promise<string[]> => {
      const listed = await shell.run(`${aspen} kv scan --all --keys-only --data-dir ${place} --output json`);
      return acknowledged.filter((key) => !listed.includes(key));
    };
    expect(await missingIn("data/a")).toEqual([]);
    await shell.run(`${aspen} cluster backup cluster.backup --data-dir data/c`);
    await Promise.all([running.a.kill(), running.c.kill()]);

    writeFileSync(
      join(directory, "node.toml"),
      'backends = "./backends.ts"\ndata-dir = "data/new"\nlisten = ["/unix/new"]',
    );
    await shell.run(`${service} restore cluster.backup --config node.toml`);
    const restored = start(`${service} --config node.toml`);
    expect(await vi.waitFor(() => missingIn("data/new"), WAIT)).toEqual([]);
    await restored.interrupt();
    console.log(`${acknowledged.length} acknowledged writes, none lost`);
  },
);

test("a node of the service with an own log is never started or recovered without it", SLOW, async () => {
  const { shell, node, aspen, service } = createProject();
  const line = `${service} --data-dir data --listen /unix/a --peers /unix/a`;
  const running = shell.start(`ASPEN_BACKENDS=./backends.ts exec ${line}`);
  await vi.waitFor(() => shell.run(`${aspen} kv put greeting hello --data-dir data`), WAIT);
  const refusalOf = (refused: string) => shell.run(`${refused} || echo "exit $?"`);
  const sharing = `import { open } from "aspen"; await open({ directory: "data", shared: true });`;
  expect(await refusalOf(`${node} --input-type=module -e '${sharing}'`)).toMatch(/is open already.*exit 1/s);
  await running.kill();
  expect(await refusalOf(`${line} --backends ./unix-transport.ts`)).toMatch(/a log store of your own.*exit 2/s);
  expect(await refusalOf(`${line} --backends ./backend.ts`)).toMatch(/--backends: .*there is no file.*exit 2/s);
  expect(await refusalOf(`${line} --backends ./backends.ts --log-store lmdb`)).toMatch(/both choose the log.*exit 2/s);
  expect(await refusalOf(`${service} recover --new-cluster --data-dir data`)).toMatch(/unsupported.*exit 1/s);
  expect(await refusalOf(`${aspen} doctor --data data`)).toMatch(/not examined.*exit 3/s);
  await shell.run(`${line} --backends ./backends.ts compact`);
  await shell.run("rm data/log.sqlite");
  expect(await refusalOf(`${line} --backends ./backends.ts`)).toMatch(/needs the log that it had then.*exit 1/s);
});

test("three nodes of NodeBuilder form a cluster by the addresses of an own transport", SLOW, async () => {
  const { directory, shell, node } = createProject();
  const program = `
    import { NodeBuilder } from "aspen/cluster/default";
    import { ClusterSecret } from "aspen/protocol";
    import { transport } from "./unix-transport.ts";

    const secret = ClusterSecret.parse(process.env.ASPEN_SECRET);
    const members = ["/unix/a", "/unix/b", "/unix/c"];
    const nodes = await Promise.all(members.map(async (address, at) => {
      const options = { dataDirectory: "data/" + at, secret, listen: [address], discovery: { members } };
      const node = await new NodeBuilder(options).withTransport(transport).open();
      await node.start();
      await node.formCluster();
      return node;
    }));
    console.log("voters:", (await nodes[0].controller.currentState()).membership.voters.length);
    await Promise.all(nodes.map((node) => node.stop()));`;
  writeFileSync(join(directory, "main.js"), program);
  expect(await shell.run(`${node} main.js`)).toContain("voters: 3");
});
