import { fork } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { freePorts } from "../../../support/helpers/free-ports.ts";
import { within } from "../src/bounded-wait.ts";
import { hasRelease, installRelease, type EarlierRelease } from "../src/earlier-release.ts";

const PROGRAM = join(import.meta.dirname, "programs/replicated-counter.ts");
const CURRENT = join(import.meta.dirname, "../../../../packages/embedded/src/index.ts");

export function testReplicateUpgrade(release: EarlierRelease): void {
  test(`a group of replicate goes from release ${release.version} to this one, its leader last`, async ({ skip }) => {
    skip(!(await hasRelease(release)), `this clone lacks the commit ${release.commit}`);
    const { embedded } = await installRelease(release);
    const root = await mkdtemp(join(tmpdir(), "aspen-replicate-upgrade-"));
    onTestFinished(() => rm(root, { recursive: true }));
    const peers = (await freePorts(3)).map((port) => `127.0.0.1:${port}`);
    const start = async (module: string, place: number) => {
      const words = [module, join(root, `${place}`), peers[place] ?? "", ...peers];
      const child = fork(PROGRAM, words, { execArgv: ["--conditions=@aspenjs/source"] });
      const ended = once(child, "exit");
      const kill = async () => {
        child.kill("SIGKILL");
        await ended;
      };
      onTestFinished(kill);
      const answer = async () =>
        (await within(90_000, "an answer", once(child, "message")))[0] as { count: number; isLeader: boolean };
      await answer();
      const add = (times: number) => {
        child.send(times);
        return answer();
      };
      return { kill, add };
    };
    const nodes = await Promise.all(peers.map((_, place) => start(embedded, place)));
    const addAll = (times: number) => Promise.all(nodes.map((node) => node.add(times)));
    const leader = (await addAll(20)).findIndex(({ isLeader }) => isLeader);
    for (const place of [1, 2, 3].map((step) => (leader + step) % 3)) {
      await nodes[place]?.kill();
      nodes[place] = await start(CURRENT, place);
      await addAll(20);
    }
    expect((await addAll(0)).map(({ count }) => count)).toEqual([240, 240, 240]);
  }, 900_000);
}
