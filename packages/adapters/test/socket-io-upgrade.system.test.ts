import { execFile } from "node:child_process";
import { mkdtemp, readFile, rm, symlink, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import { openMemory } from "@aspenjs/embedded";
import { expect, onTestFinished, test } from "vitest";
import { createEmitter } from "../src/socket-io/index.ts";
import { startServer } from "./socket-io-server.ts";

const RELEASE_0_4_0 = "843f6da44ac7ac1b660263132db20048ecae120c";
const PACKAGE = join(import.meta.dirname, "..");
/** The imports of that release's adapter from `@aspenjs/api`, with the packages that have the same names now. */
const MOVED_IMPORTS = [
  ["client.ts", "api/internal", "kv/internal"],
  ["follow.ts", "api/internal", "store-kit/internal"],
  ["items.ts", "api", "kv"],
  ["items.ts", "api/views", "store-kit"],
  ["socket-io/adapter.ts", "api/views", "store-kit"],
];
const run = promisify(execFile);

/** The adapter from the history of this repository, on the current client. */
async function earlierAdapter() {
  const directory = await mkdtemp(join(tmpdir(), "aspen-adapter-"));
  onTestFinished(() => rm(directory, { recursive: true }));
  const archive = join(directory, "sources.tar");
  await run("git", ["archive", "--output", archive, RELEASE_0_4_0, "src", "package.json"], { cwd: PACKAGE });
  await run("tar", ["-xf", archive, "-C", directory]);
  await symlink(join(PACKAGE, "node_modules"), join(directory, "node_modules"));
  for (const [file, from, to] of MOVED_IMPORTS) {
    const path = join(directory, "src", file);
    await writeFile(path, (await readFile(path, "utf8")).replace(`"@aspenjs/${from}"`, `"@aspenjs/${to}"`));
  }
  return (await import(join(directory, "src/socket-io/index.ts"))).createAdapter;
}

test.each(["earlier", "current"])("servers of release 0.4.0 work with current ones, %s first", async (first) => {
  const create = await earlierAdapter();
  await using aspen = await openMemory();
  const start = async (options) => {
    const server = await startServer(await aspen.connect(), options);
    await server.io.of("/team").adapter.init();
    return { ...server, team: server.io.of("/team"), ...(await server.connectUser("/team")) };
  };
  const early = first === "earlier" ? await start({ create }) : undefined;
  const current = await start();
  const earlier = early ?? (await start({ create }));
  const lacking = await startServer(await aspen.connect());
  const counts = () => Promise.all([earlier, current].map(({ team }) => team.adapter.serverCount()));
  await expect.poll(counts).toEqual([2, 3]);

  earlier.team.emit("m", Buffer.of(1));
  await expect.poll(() => current.seen).toHaveLength(1);
  current.team.emit("m", Buffer.of(2));
  await expect.poll(() => earlier.seen).toHaveLength(2);
  await createEmitter(aspen).of("/team").emit("m", 3);
  const all = [Buffer.of(1), Buffer.of(2), 3];
  await expect.poll(() => [earlier.seen, current.seen]).toEqual([all, all]);

  // Release 0.4.0 forgets a server after ten seconds of silence.
  if (first === "earlier") await sleep(12_000);
  for (const { team } of [earlier, current]) team.on("ping", (answer) => answer("pong"));
  for (const { team } of [current, earlier]) {
    expect(await team.fetchSockets()).toHaveLength(2);
    expect(await team.timeout(60_000).emitWithAck("ask")).toEqual(["yes", "yes"]);
    expect(await team.serverSideEmitWithAck("ping")).toEqual(["pong"]);
  }
  expect(await lacking.io.of("/team").fetchSockets()).toHaveLength(2);
  await expect.poll(counts).toEqual([3, 3]);

  const [leaving, staying] = first === "earlier" ? [earlier, current] : [current, earlier];
  await leaving.io.close();
  expect(await staying.team.fetchSockets()).toHaveLength(1);
  expect([...earlier.errors, ...current.errors, ...lacking.errors]).toEqual([]);
});
