/** Small services in the tools and frameworks of `docs/guides/frameworks.md`. */

export const HOST_PACKAGES = [
  "@nestjs/common@11.2.14",
  "@nestjs/core@11.2.14",
  "@nestjs/platform-express@11.2.14",
  "@sveltejs/adapter-node@6.0.6",
  "@sveltejs/kit@3.7.0",
  "@sveltejs/vite-plugin-svelte@7.4.0",
  "@types/node@24.19.5",
  "jest@30.5.2",
  "next@16.5.3",
  "nitro@3.0.0",
  "nodemon@3.1.14",
  "nuxt@4.7.1",
  "pm2@7.0.4",
  "react@19.3.1",
  "react-dom@19.3.1",
  "reflect-metadata@0.2.2",
  "rolldown@1.6.0",
  "rxjs@7.8.2",
  "svelte@5.63.0",
  "typescript@5.9.3",
  "vite@8.4.6",
  "webpack@5.114.4",
];

export interface Host {
  readonly files: Readonly<Record<string, string>>;
  /** Lines for bash, which can call `SHELL_FUNCTIONS`. */
  readonly script: string;
}

/**
 * Shell functions for the test scripts. A test service answers with the edition (version) of its code, and with all
 * editions that have used its data directory.
 */
export const SHELL_FUNCTIONS = `
  answers() {
    local end=$((SECONDS + 60))
    while true; do
      answer=$(curl -s --max-time 90 127.0.0.1:3000/visit) && [ "$answer" = "$1" ] && return
      [ $SECONDS -lt $end ] || break
      sleep 0.2
    done
    echo "the answer is not $1: \${answer:0:500}"; return 1
  }
  edit() { sed -i s/first/second/ "$1"; }
  survives_edit() { answers first; edit "$1"; answers first,second; }`;

/**
 * The source of a function that uses every feature that needs a thread or a process: a large value, SQL and a backup.
 * It also runs a job that records the edition of the service's code.
 */
export const VISIT = `
  async function visit(aspen) {
    const large = "x".repeat(3e6);
    await aspen.put("large", large);
    if ((await aspen.get("large")) !== large) throw new Error("the large value differs");
    const queue = aspen.queue("visits");
    await queue.add("first");
    const worker = queue.work(async (edition) => void (await aspen.put("editions/" + edition, "")));
    await queue.untilEmpty();
    await worker.close();
    const { rows } = await aspen.sql.query({ sql: "select substr(key, 10) from kv where key like 'editions/%' order by key" });
    // A store in memory, which has a clock, writes no files.
    if (!("clock" in aspen)) await aspen.backup(process.env.HOME + "/" + Math.random() + ".backup");
    return rows.join();
  }`;

const STORE = `let opened; const store = () => (opened ??= open({ directory: process.env.DATA, shared: true })); ${VISIT}`;
const IMPORT = `import { open } from "aspen";`;
const LISTEN = `store().then((aspen) => {
  process.getBuiltinModule("http").createServer(async (_, response) => response.end(await visit(aspen))).listen(3000);
  console.log("serving");
});`;
export const SERVER = { "main.mjs": `${IMPORT} ${STORE} ${LISTEN}` };
const STARTED_TWICE = `[ "$(grep -c serving log)" = 2 ]`;

const ROUTE = "app/visit/route.js";
const nextFiles = (config: object): Host["files"] => ({
  "next.config.mjs": `export default ${JSON.stringify(config)};`,
  [ROUTE]: `${IMPORT} ${STORE} export const GET = async () => new Response(await visit(await store()));`,
});
const EXTERNAL = { serverExternalPackages: ["aspen"] };
/** Returns a script that makes a standalone Next.js build, and runs it in a folder where it finds no other packages. */
const standalone = (flags: string): string => `next build ${flags}
  mv .next/standalone "$ELSEWHERE"; node "$ELSEWHERE"/*/server.js & answers first`;

const JEST_TESTS = `${VISIT}
  const fs = process.getBuiltinModule("fs");
  test.each([
    ["open", () => open({ directory: "data", shared: true })],
    ["openMemory", () => openMemory()],
  ])("%s", async (_, start) => {
    const aspen = await start();
    expect(await visit(aspen)).toBe("first");
    // Node.js makes these bytes, this promise and this date in its own realm.
    await aspen.bytes().put("bytes", fs.readFileSync("package.json"));
    await aspen.update("promise", () => fs.promises.readFile("package.json", "utf8"));
    await aspen.put("date", "", { expiresAt: structuredClone(new Date(Date.now() + 60_000)) });
    expect(await aspen.get("promise")).toBe(await aspen.get("bytes"));
    await expect(aspen.put("", "")).rejects.toThrow(AspenError);
    await expect(aspen.sql.query({ sql: "select nothing" })).rejects.toMatchObject({ code: "invalid_request" });
    await aspen.close();
  }, 60_000);
  test.each([
    ["open", () => open({ directory: "fake" })],
    ["openMemory", () => openMemory()],
  ])("%s with fake timers", async (_, start) => {
    jest.useFakeTimers();
    const aspen = await start();
    await aspen.update("key", () => "value");
    expect(await visit(aspen)).toBe("first");
    await aspen.close();
  }, 30_000);
  afterEach(() => jest.useRealTimers());
  afterAll(() => ["data", "fake", "listening", "sum"].forEach((path) => fs.rmSync(path, { recursive: true })));
  test("connect", async () => {
    const node = await open({ directory: "listening", listen: "127.0.0.1:3000", secret });
    const aspen = await connect(fs.readFileSync("listening/ticket", "utf8").trim());
    expect(await visit(aspen)).toBe("first");
    await aspen.close();
    await node.close();
  }, 60_000);
  test.each([1, 2])("replicate, start %i", async (count) => {
    const machine = { initial: { total: 0 }, apply: ({ total }, { by }) => ({ state: { total: total + by }, result: total + by }) };
    const sum = await replicate(machine, { directory: "sum", listen: "127.0.0.1:3001", peers: ["127.0.0.1:3001"], secret });
    expect(await sum.submit({ by: 1 })).toBe(count);
    await sum.close();
  }, 60_000);
  const secret = process.getBuiltinModule("crypto").randomBytes(32).toString("hex");`;
/** The end of a Jest command that stops waiting once a test has failed, because Jest hangs on handles left open. */
const UNLESS_STUCK = `> log 2>&1 & until ! kill -0 $! 2> /dev/null || grep -qs '^Tests:.*failed' log; do sleep 1; done
  cat log; if grep -q '^Tests:.*failed' log; then exit 1; fi; wait $!`;
const JEST_NAMES = "{ AspenError, connect, open, openMemory, replicate }";

const NEST = `
  import { Controller, Get, Inject, Module } from "@nestjs/common";
  import { NestFactory } from "@nestjs/core";
  import { open, type AspenClient } from "aspen";
  ${VISIT.replace("(aspen)", "(aspen: AspenClient)")}
  @Controller() class Visits {
    constructor(@Inject("ASPEN") private readonly aspen: AspenClient) {}
    @Get("visit") visit() { return visit(this.aspen); }
  }
  const provider = { provide: "ASPEN", useFactory: () => open({ directory: "data", shared: true }) };
  @Module({ controllers: [Visits], providers: [provider] }) class App {}
  void NestFactory.create(App).then((app) => app.listen(3000));`;
const TSC = "tsc --strict --skipLibCheck --target es2021 --types node";

/**
 * Calls that must not compile. They prove that Aspen's types resolve, because `skipLibCheck` would hide it if they had
 * become `any`.
 */
const TYPES = `
  import { open } from "aspen";
  import { scanAll } from "aspen/store-kit";
  // @ts-expect-error
  void open({ directory: "data" }).then((aspen) => aspen.put(1, ""));
  // @ts-expect-error
  void open({ directory: "data" }).then((aspen) => aspen.counter("hits").add("1"));
  // @ts-expect-error
  scanAll(1);`;

/**
 * Files whose inferred types come from entry points that they do not import. The compiler must still be able to write
 * their declarations, as NestJS does by default.
 */
const INFERRED_TYPES = {
  "client.ts": `import { type AspenClient } from "aspen";
    export const peers = async (aspen: AspenClient) => (await aspen.cluster.getMetrics()).peers;
    export const rotation = async (aspen: AspenClient) => (await aspen.rotateSecret({ step: "look" })).rotation;`,
  "document.ts": `import { openDocument } from "aspen/docs-crdt/sqlite";
    export const notes = () => openDocument({ path: "notes" });`,
  "view.ts": `import { viewKey, type SharedDocument } from "aspen/docs-crdt";
    export const title = (notes: SharedDocument) => viewKey(notes, "title");`,
  "log.ts": `import { openSegmentLogStore } from "aspen/log-store/segments";
    export async function log() {
      const outcome = await openSegmentLogStore({ directory: "log", storeId: "a" });
      return outcome.kind === "opened" ? outcome.store : undefined;
    }`,
};

/**
 * A program that checks that each entry point exports the same names as an ES module and as CommonJS. It skips the
 * entry points that need Yjs or another optional peer, which the user would have to install.
 */
const ENTRY_POINTS = `
  import assert from "node:assert/strict";
  import { globSync } from "node:fs";
  import { createRequire } from "node:module";
  const require = createRequire(import.meta.url);
  const folder = "../node_modules/aspen/dist/exports/";
  const names = globSync("**/*.js", { cwd: folder }).map((file) => file.slice(0, -3));
  assert(names.includes("runtime/system"));
  for (const name of names.filter((name) => !/yjs|bull-board|express-session|rate-limiter-flexible|socket-io/.test(name))) {
    const imported = await import("aspen/" + name);
    const expected = Object.keys(imported);
    assert.deepEqual(Object.keys(require(folder + name + ".cjs")).sort(), expected, name);
    for (const key of expected) assert.equal(require("aspen/" + name)[key], imported[key]);
  }
  assert.equal(require("aspen").AspenError, require("aspen/runtime").AspenError);
  assert.equal(require("aspen").AspenError.name, "AspenError");`;

export const HOSTS: Readonly<Record<string, Host>> = {
  "Node.js, with each entry point": { files: { "main.mjs": ENTRY_POINTS }, script: "node main.mjs" },
  "node --watch": {
    files: SERVER,
    script: `node --watch main.mjs | tee log & survives_edit main.mjs; ${STARTED_TWICE}`,
  },
  nodemon: {
    files: SERVER,
    script: `nodemon --no-update-notifier --no-stdin main.mjs | tee log & answers first; sleep 3
      : > log; survives_edit main.mjs; sleep 3; [ "$(grep -ac restarting log)" = 1 ]`,
  },
  "PM2 in cluster mode": {
    files: { "main.js": `const { open } = require("aspen"); ${STORE} ${LISTEN}` },
    script: `pm2 start main.js -i 2; answers first; answers first; edit main.js; pm2 reload main; answers first,second
      [ -z "$(cat ~/.pm2/logs/*error*)" ]`,
  },
  "Next.js in development": { files: nextFiles(EXTERNAL), script: `next dev & survives_edit ${ROUTE}` },
  "Next.js without configuration": { files: nextFiles({}), script: `next dev & survives_edit ${ROUTE}` },
  "Next.js standalone": { files: nextFiles({ ...EXTERNAL, output: "standalone" }), script: standalone("") },
  "Next.js standalone by webpack": {
    files: nextFiles({ ...EXTERNAL, output: "standalone" }),
    script: standalone("--webpack"),
  },
  "Next.js standalone without configuration": { files: nextFiles({ output: "standalone" }), script: standalone("") },
  Vite: {
    files: {
      "entry.mjs": `${IMPORT} ${STORE} export const render = async () => visit(await store());`,
      "vite.config.mjs": `export default { plugins: [{ name: "render", configureServer(server) {
        server.middlewares.use(async (_, response) => response.end(await (await server.ssrLoadModule("/entry.mjs")).render()));
      } }] };`,
    },
    script: `vite --host 127.0.0.1 --port 3000 & survives_edit entry.mjs; vite build --ssr entry.mjs
      node -e 'import("./dist/entry.mjs").then((built) => built.render()).then(console.log).then(process.exit)' | grep first,second`,
  },
  "Jest with its defaults": {
    files: { "store.test.js": `const ${JEST_NAMES} = require("aspen"); ${JEST_TESTS}` },
    // The test file runs twice in one process, so that the second run finds the native modules already loaded.
    script: `cp store.test.js again.test.js; jest --runInBand ${UNLESS_STUCK}`,
  },
  "Jest with ES modules": {
    files: {
      "store.test.mjs": `import { jest } from "@jest/globals"; import ${JEST_NAMES} from "aspen"; ${JEST_TESTS}`,
    },
    script: `NODE_OPTIONS=--experimental-vm-modules jest ${UNLESS_STUCK}`,
  },
  NestJS: {
    files: { "main.ts": NEST },
    script: `compile() { ${TSC} --module commonjs --experimentalDecorators --emitDecoratorMetadata main.ts; }
      compile; node --watch main.js & answers first; edit main.ts; compile; answers first,second`,
  },
  "TypeScript 5 with CommonJS": {
    files: { "main.ts": TYPES },
    script: `for module in commonjs node16 nodenext; do ${TSC} --noEmit --module $module main.ts; done`,
  },
  "TypeScript 5 with declarations": {
    files: INFERRED_TYPES,
    script: `declare_each() { for file in *.ts; do ${TSC} --declaration --outDir out --module $1 $file; done; }
      declare_each commonjs; declare_each nodenext; echo '{ "type": "module" }' > package.json; declare_each nodenext`,
  },
};
