/**
 * A tour of the installed package that needs no shell and no test framework, so that it runs on every platform.
 * `tools/packaging/test/platforms` runs all steps, and `tools/packaging/runtimes.ts` runs some on Bun and Deno.
 *
 *     node embedded-tour.mjs [--step NAME]... [--peer ADDRESS]... FOLDER
 *
 * The step `readme` needs the README's program as `main.mjs` beside this file, and `cluster` needs three free addresses.
 */
import assert from "node:assert/strict";
import { execFile, fork } from "node:child_process";
import { hash, randomBytes } from "node:crypto";
import { once } from "node:events";
import { mkdirSync, readFileSync, statSync } from "node:fs";
import { join, resolve } from "node:path";
import process from "node:process";
import { setTimeout as delay } from "node:timers/promises";
import { parseArgs, promisify } from "node:util";
import { open, openMemory } from "@aspenjs/embedded";

type Aspen = Awaited<ReturnType<typeof open>>;

/** This limit catches only a call that hangs, because an emulated processor is many times slower than a real one. */
const DEADLINE_MS = 180_000;
const SQL_DEADLINE_MS_MAX = 30_000;
const OPTIONS = { secret: "ab".repeat(32), deadlineMs: DEADLINE_MS, callDeadlineMs: DEADLINE_MS };
const FILM = randomBytes(3_000_000);

const { values: flags, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    step: { type: "string", multiple: true },
    peer: { type: "string", multiple: true, default: [] },
    instance: { type: "string" },
  },
});
const folder = positionals[0] ?? assert.fail("name a folder for the data");
/** The name has characters that a shell or a URL would misread. */
const root = resolve(folder, "Ада's #1 100%");

const STEPS: Record<string, () => Promise<void>> = {
  async readme() {
    const program = join(import.meta.dirname, "main.mjs");
    assert.equal(await runNode(program), "signed in\n1\n");
    assert.equal(await runNode(program), "signed in\n2\n");
  },

  async memory() {
    const aspen = await openMemory();
    await checkValues(aspen);
    await aspen.close();
  },

  values: () => withStore("values", checkValues),

  queue: () =>
    withStore("queue", async (aspen) => {
      const queue = aspen.queue<number>("mails");
      const numbers = Array.from({ length: 20 }, (_, number) => number);
      await Promise.all(numbers.map((number) => queue.add(number)));
      const handled = new Set<number>();
      const worker = queue.work((number) => void handled.add(number), { concurrency: 4 });
      await queue.untilEmpty();
      await worker.close();
      assert.deepEqual(handled, new Set(numbers));
    }),

  lock: () =>
    withStore("lock", async (aspen) => {
      const first = await aspen.lock("invoices");
      assert.equal(await aspen.tryLock("invoices"), undefined);
      const secondToken = aspen.withLock("invoices", ({ token }) => token);
      await first.release();
      assert.ok((await secondToken) > first.token);
    }),

  async documents() {
    // As names of files, the first two would be the same on Windows and macOS, and Windows reserves the third.
    const names = ["Notes", "notes", "con"];
    await withStore("documents", async ({ documents }) => {
      for (const name of names) await (await documents.ensure(name)).put("title", name);
    });
    await withStore("documents", async ({ documents }) => {
      for (const name of names) {
        assert.equal(new TextDecoder().decode((await documents.open(name).get("title"))?.value), name);
      }
    });
  },

  async restart() {
    await withStore("restart", fill);
    await withStore("restart", assertFilled);
  },

  async backup() {
    await withStore("backup", async (aspen) => {
      await fill(aspen);
      await aspen.backup(join(root, "shop.backup"));
      await aspen.put("greeting", "written after the backup");
    });
    assert.ok(statSync(join(root, "shop.backup")).size > FILM.length);
  },

  /** Restores the file of the step `backup`. */
  async restore() {
    await runCommand("aspen-node", "restore", "shop.backup", "--data-dir", "restored");
    await withStore("restored", assertFilled);
  },

  command: () =>
    withStore("command", async (aspen) => {
      await aspen.put("greeting", "hello");
      const connection = ["--data-dir", "command", "--deadline", `${DEADLINE_MS}ms`];
      assert.equal(await runCommand("aspen", ...connection, "kv", "get", "greeting", "-o", "raw"), "hello");
    }),

  async cluster() {
    assert.equal(flags.peer.length, 3);
    const instances = await Promise.all([0, 1, 2].map(startInstance));
    const [first] = instances;
    await first.ask("awaitVoters");
    const digest = await first.ask("putFilm");
    assert.equal(await first.ask("count"), 1);

    const leaderId = await first.ask("leader");
    const leader = instances.findIndex(({ nodeId }) => nodeId === leaderId);
    await instances[leader].kill();
    assert.equal(await instances[(leader + 1) % 3].ask("count"), 2);
    assert.equal(await instances[(leader + 2) % 3].ask("getFilm"), digest);

    instances[leader] = await startInstance(leader);
    assert.equal(instances[leader].nodeId, leaderId);
    assert.equal(await instances[leader].ask("count"), 3);
    await Promise.all(instances.map((instance) => instance.stop()));
  },
};

/** What the step `cluster` can ask of an instance. */
const REQUESTS = {
  awaitVoters: (aspen: Aspen) =>
    waitFor("three voters", async () => {
      const { voters, outgoingVoters } = (await aspen.cluster.currentState()).membership;
      return voters.length === 3 && outgoingVoters.length === 0 ? voters : undefined;
    }),
  leader: (aspen: Aspen) => waitFor("a leader", async () => (await aspen.cluster.currentState()).leader),
  count: (aspen: Aspen) => aspen.counter("visits").add(1),
  putFilm: (aspen: Aspen) => fill(aspen).then(() => hash("sha256", FILM)),
  getFilm: async (aspen: Aspen) => hash("sha256", (await aspen.bytes().get("film")) ?? ""),
};

if (flags.instance === undefined) await runSteps();
else await serve(Number(flags.instance));

async function runSteps(): Promise<void> {
  console.log(`${process.platform} ${process.arch} ${process.version}`);
  mkdirSync(root, { recursive: true });
  for (const name of flags.step ?? Object.keys(STEPS)) {
    await STEPS[name]();
    console.log(`${name} passed after ${Math.round(process.uptime())} s`);
  }
  console.log("done");
}

async function withStore(name: string, use: (aspen: Aspen) => Promise<void>): Promise<void> {
  const aspen = await open({ ...OPTIONS, directory: join(root, name) });
  await use(aspen);
  await aspen.close();
}

async function fill(aspen: Aspen): Promise<void> {
  await aspen.put("greeting", "hello");
  await aspen.bytes().put("film", FILM);
}

async function assertFilled(aspen: Aspen): Promise<void> {
  assert.equal(await aspen.get("greeting"), "hello");
  assert.ok(FILM.equals((await aspen.bytes().get("film")) ?? new Uint8Array()));
}

/** Checks a small value, a large value, a watch and SQL. */
async function checkValues(aspen: Aspen): Promise<void> {
  const watch = (await aspen.watch("greeting"))[Symbol.asyncIterator]();
  await fill(aspen);
  await assertFilled(aspen);
  assert.equal((await watch.next()).value?.key, "greeting");
  const { rows } = await aspen.sql.query({ sql: "SELECT count(*) FROM kv" }, { deadlineMs: SQL_DEADLINE_MS_MAX });
  assert.equal(Number(rows[0]?.[0]), 2);
}

async function runNode(...words: string[]): Promise<string> {
  const env = { ...process.env, ASPEN_SECRET: OPTIONS.secret };
  return (await promisify(execFile)(process.execPath, words, { cwd: root, env })).stdout;
}

/** Runs the script of a command, because on Windows only a shell can start the files in `node_modules/.bin`. */
function runCommand(name: string, ...words: string[]): Promise<string> {
  const installed = join(import.meta.dirname, "node_modules/aspen");
  const { bin } = JSON.parse(readFileSync(join(installed, "package.json"), "utf8"));
  return runNode(join(installed, bin[name]), ...words);
}

async function waitFor<Value>(what: string, look: () => Promise<Value | undefined>): Promise<Value> {
  for (const endMs = performance.now() + DEADLINE_MS; performance.now() < endMs; await delay(200)) {
    const value = await look();
    if (value !== undefined) return value;
  }
  throw new Error(`the cluster never had ${what}`);
}

/** Starts this program again, as an instance of the cluster. */
async function startInstance(position: number) {
  const words = [`--instance=${position}`, ...flags.peer.map((peer) => `--peer=${peer}`), folder];
  const child = fork(import.meta.filename, words);
  const exited = once(child, "exit");
  const nextMessage = async (): Promise<unknown> => {
    const ended = exited.then(([code, signal]) => assert.fail(`instance ${position} ended with ${code ?? signal}`));
    return (await Promise.race([once(child, "message"), ended]))[0];
  };
  return {
    nodeId: await nextMessage(),
    ask(request: keyof typeof REQUESTS): Promise<unknown> {
      child.send(request);
      return nextMessage();
    },
    async kill(): Promise<void> {
      child.kill("SIGKILL");
      await exited;
    },
    async stop(): Promise<void> {
      child.disconnect();
      assert.deepEqual(await exited, [0, null]);
    },
  };
}

/** A request that fails ends the process with its error, which fails the tour. */
async function serve(position: number): Promise<void> {
  const disconnected = once(process, "disconnect");
  const directory = join(root, `instance-${position}`);
  const aspen = await open({ ...OPTIONS, directory, listen: flags.peer[position], peers: flags.peer });
  process.on("message", (request: keyof typeof REQUESTS) => {
    void REQUESTS[request](aspen).then((answer) => process.send?.(answer));
  });
  process.send?.(aspen.nodeId);
  await disconnected;
  await aspen.close();
}
