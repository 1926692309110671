/** The code of the browser guide as it is printed, with the installed package and the proxy settings of the manual. */
import { spawn, spawnSync, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { build } from "esbuild";
import { expect, onTestFinished, test } from "vitest";
import { findChromium, Profile } from "../../suites/browser/src/harness.ts";
import { freePorts } from "../../support/helpers/free-ports.ts";
import { ROOT_DIRECTORY } from "../../support/helpers/workspace.ts";
import { installFromGit } from "../git-installation.ts";

const SOON = { timeout: 90_000, interval: 200 };
const PROXY = "nginx";
const TICKET_MS = 20_000;
const hasPrograms = findChromium() !== undefined && spawnSync(PROXY, ["-v"]).status === 0;

/** What the guide leaves to an editor, and what the test looks at. */
const EDITOR = `
addEventListener("keypress", ({ key }) => ydoc.getText().insert(ydoc.getText().length, key));
const firstAuthor = board.author;
Object.assign(globalThis, { aspen, look: () => ({
  text: ydoc.getText().toString(), theme: document.body.dataset.theme, cards: cards.getSnapshot().size,
  people: awareness.getStates().size, state: sync.getSnapshot().kind, hasNewTicket: board.author !== firstAuthor,
}) });`;

function blockWith(text: string, page = "guides/browser.md"): string {
  const blocks = readFileSync(join(ROOT_DIRECTORY, "docs", page), "utf8").split(/^```.*\n/m);
  const block = blocks.find((code, position) => position % 2 === 1 && code.includes(text));
  if (block === undefined) throw new Error(`${page} has no code with ${text}`);
  return block;
}

function folderIn(parent: string): string {
  const folder = mkdtempSync(join(parent, "aspen-guide-"));
  onTestFinished(() => rmSync(folder, { recursive: true }), SOON.timeout);
  return folder;
}

function start(program: string, parameters: string[], cwd: string, env = {}): ChildProcess {
  const child = spawn(program, parameters, { cwd, env: { ...process.env, ...env }, stdio: "inherit" });
  const closed = once(child, "close");
  onTestFinished(async () => {
    child.kill("SIGKILL");
    await closed;
  });
  return child;
}

async function startSite(project: string, port: number, upstreams: readonly number[]): Promise<void> {
  const root = folderIn(project);
  const contents = [...["aspen.mirror(", "openDocument(", "new YjsProvider("].map((text) => blockWith(text)), EDITOR];
  await build({
    stdin: { contents: contents.join("\n"), loader: "ts", resolveDir: project },
    nodePaths: [join(ROOT_DIRECTORY, "examples/notes/node_modules")],
    bundle: true,
    format: "esm",
    outfile: join(root, "page.js"),
  });
  writeFileSync(join(root, "index.html"), '<body><script type="module" src="/page.js"></script>');
  const temporary = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"].map((name) => `${name}_temp_path ${name};`);
  const config = `daemon off; master_process off; pid nginx.pid; events {}
    http {
      access_log off; ${temporary.join(" ")}
      types { text/html html; text/javascript js; }
      upstream aspen { ${upstreams.map((each) => `server 127.0.0.1:${each} fail_timeout=1s;`).join(" ")} }
      server {
        listen 127.0.0.1:${port}; root ${root};
        location ~ ticket$ { proxy_pass http://aspen; }
        ${/location[^}]+\}/.exec(blockWith("proxy_pass", "operations/deploy.md"))?.[0]}
      }
    }`;
  writeFileSync(join(root, "nginx.conf"), config);
  start(PROXY, ["-p", root, "-c", "nginx.conf", "-e", "error.log"], root);
}

async function answers(port: number): Promise<void> {
  await expect.poll(async () => (await fetch(`http://127.0.0.1:${port}/ticket`)).status, SOON).toBe(200);
}

async function visit(url: string) {
  const profile = await Profile.create();
  onTestFinished(async () => {
    await profile.close();
    expect(profile.errors).toEqual([]);
  });
  return (await profile.open(url)).page;
}

test.skipIf(!hasPrograms)(
  "three visitors keep typing behind one nginx while each of three copies is killed, and tickets expire",
  { timeout: 1_500_000 },
  async () => {
    // A project that has `aspen` already saves minutes.
    const project = process.env["ASPEN_HOSTS_PROJECT"] ?? (await installFromGit(folderIn(tmpdir())));
    if (project === undefined) throw new Error("the installation from git has failed");
    const [port = 0, ...others] = await freePorts(7);
    const upstreams = others.slice(0, 3);
    const peers = others.slice(3).map((each) => `127.0.0.1:${each}`);
    const shared = { ORIGIN: `http://127.0.0.1:${port}`, PEERS: peers.join(), SECRET: "a".repeat(64) };
    const server = blockWith("handleUpgrade").replaceAll(/ttlMs: [\d_ *]+/g, `ttlMs: ${TICKET_MS}`);
    const instances = upstreams.map((PORT, position) => {
      const cwd = folderIn(project);
      writeFileSync(join(cwd, "server.mts"), server);
      const run = () => start(process.execPath, ["server.mts"], cwd, { ...shared, PORT, LISTEN: peers[position] });
      return { PORT, run, child: run() };
    });
    await Promise.all(upstreams.map(answers));
    await startSite(project, port, upstreams);
    await answers(port);

    const pages = await Promise.all(instances.map(() => visit(shared.ORIGIN)));
    let text = "Trees";
    const expectAll = async (expected: object): Promise<void> => {
      for (const page of pages) await expect.poll(() => page.evaluate("look()"), SOON).toMatchObject(expected);
    };
    const typeInTurn = async (word: string): Promise<void> => {
      for (const page of pages) {
        await page.keyboard.type(word);
        text += word;
        await expectAll({ text });
        await page.evaluate(`aspen.put("users/ada/theme", "${text.length}", { deadlineMs: 60000 })`);
        await expectAll({ theme: String(text.length) });
      }
    };
    await expectAll({ text, theme: "dark", cards: 3, people: 3, state: "synced" });
    const expiry = AbortSignal.timeout(TICKET_MS);

    for (const { PORT, run, child } of instances) {
      const startMs = performance.now();
      child.kill("SIGKILL");
      await typeInTurn(" grow");
      console.log(`all visitors have typed and written ${Math.round(performance.now() - startMs)} ms after kill -9`);
      run();
      await answers(PORT);
    }
    while (!expiry.aborted) await typeInTurn(" on");
    await typeInTurn(" tall");
    await expectAll({ text, cards: 3, people: 3, state: "synced", hasNewTicket: true });
  },
);
