import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { searchSeed, searchSeeds } from "@aspenjs/seeds";
import { expect, onTestFinished, test } from "vitest";
import { connect, connectLazily, openLazily } from "../src/index.ts";
import { freePorts, openForTest, scratchDirectory, SECRET } from "./places.ts";
import { checkRandomCalls } from "./random-calls.ts";

test("CO4: random concurrent calls on one node give the same results as sequential calls", async () => {
  const aspen = await openForTest({ directory: await scratchDirectory() });
  await searchSeeds((seed) => checkRandomCalls(aspen, seed));
});

test("CO4: so do the calls that start a lazy client, and CD3: close finishes them", async () => {
  const options = { directory: await scratchDirectory(), callDeadlineMs: 60_000 };
  await using first = openLazily(options);
  await checkRandomCalls(first, searchSeed);
  await Promise.all([first.put("last", "word"), first.close()]);
  await using second = openLazily(options);
  expect(await second.get("last")).toBe("word");
});

test("CO4: random concurrent calls of a follower and of remote clients give sequential results, even if the leader is killed", async () => {
  const root = await scratchDirectory();
  const peers = (await freePorts(3)).map((port) => `127.0.0.1:${port}`);
  const [own, ...others] = peers.map((listen, index) => ({
    directory: join(root, String(index)),
    listen,
    peers,
    secret: SECRET,
  }));
  const children = others.map((options) => {
    const words = [
      "--conditions=@aspenjs/source",
      join(import.meta.dirname, "programs/instance.ts"),
      JSON.stringify(options),
    ];
    const child = spawn(process.execPath, words, { stdio: ["pipe", "ignore", "inherit"] });
    const ended = once(child, "exit");
    onTestFinished(() => (child.kill("SIGKILL"), ended));
    return child;
  });
  const follower = await openForTest(own);
  // The last two instances stop together, because one alone would wait for a successor.
  onTestFinished(() => void children[1].stdin.end());
  const state = () => follower.cluster.currentState();
  await expect.poll(async () => (await state()).membership.voters.length, { timeout: 60_000 }).toBe(3);
  const port = `/tcp/${others[0].listen.split(":")[1]}/`;
  const { nodeId } = (await state()).membership.nodes.find(({ addresses }) => addresses[0].includes(port));
  const leadThere = () =>
    expect
      .poll(() => follower.cluster.transferLeadership(nodeId).then(state), { timeout: 60_000 })
      .toMatchObject({ leader: nodeId });
  const ticket = await follower.issueTicket({ access: "write" });
  await using remote = await connect(ticket, { deadlineMs: 60_000 });
  await using lazy = connectLazily(ticket, { deadlineMs: 60_000 });
  const checkAll = (seed, phase, onHalfway) =>
    Promise.all(
      [follower, remote, lazy].map((client, index) =>
        checkRandomCalls(client, seed, { name: phase + index, callCount: 200, onHalfway }),
      ),
    );

  await leadThere();
  await searchSeeds((seed) => checkAll(seed, "calm"));
  await leadThere();
  await checkAll(searchSeed + 1, "failover", () => children[0].kill("SIGKILL"));
  expect((await state()).leader).not.toBe(nodeId);
}, 240_000);
