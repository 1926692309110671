/** Keys expire while instances of release 0.7.0 and of this one share a cluster. */
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { freePorts } from "@aspenjs/helpers/free-ports";
import { expect, test, vi, type TestContext } from "vitest";
import { hasRelease, installRelease, RELEASE_0_7_0 } from "../../src/earlier-release.ts";
import { InstanceProcess } from "../../src/instance-process.ts";
import { CURRENT } from "../embedded-upgrade.ts";
import type { ExpiringInstance, Written } from "../programs/expiring-instance.ts";

type Release = "0.7.0" | "current";

const PROGRAM = new URL("../programs/expiring-instance.ts", import.meta.url);
const PLACES = [0, 1, 2];
/** Log time loses a round trip at each election, so a key can outlive its time by the wall clock by that much. */
const ELECTIONS_MS = 250;

test.for([
  ["last", 2],
  ["first", 0],
] as const)(
  "a rolling upgrade with the leader %s, and the way back, end each key once",
  async ([, leader], context) => {
    await using site = await createSite(context);
    await Promise.all(PLACES.map((place) => site.start("0.7.0", place)));
    await site.lead(leader);
    const all: Written[] = [];
    const steps = (["current", "0.7.0"] as const).flatMap((release) => PLACES.map((place) => ({ release, place })));
    for (const [number, { release, place }] of steps.entries()) {
      // These keys expire before, while and after the instance is replaced. Most of them do so in one burst.
      const written = await site.at(place).call("write", `${number}/steady/`, 600, 200, 12_000);
      all.push(...written, ...(await site.at(place).call("write", `${number}/burst/`, 5_000, 2_000, 1_000)));
      await site.stop(place);
      await site.start(release, place);
      await site.lead(leader);
      const isExact = (reader: number): boolean =>
        site.releases[reader] === "current" && site.releases[leader] === "current";
      for (let round = 0; round < 10; round += 1) {
        for (const reader of PLACES) {
          const { keys, startMs, endMs } = await site.at(reader).call("look", `${number}/steady/`);
          const seen = new Set(keys);
          expect(written.filter(({ key, earliestMs }) => earliestMs > endMs && !seen.has(key))).toEqual([]);
          const late = written.filter(({ key, latestMs }) => latestMs + ELECTIONS_MS < startMs && seen.has(key));
          if (isExact(reader)) expect(late).toEqual([]);
        }
        await delay(100);
      }
    }
    const expected = all.map(({ key }) => key).sort();
    for (const place of PLACES) expect((await site.at(place).call("deletions", all.length)).sort()).toEqual(expected);
  },
);

test("after an outage, a follower of 0.7.0 reads no expired key under a leader of this release", async (context) => {
  await using site = await createSite(context);
  await Promise.all(PLACES.map((place) => site.start(place === 2 ? "0.7.0" : "current", place)));
  await site.lead(0);
  const written = await site.at(0).call("write", "k/", 30_000, 25_000, 25_000);
  await Promise.all(PLACES.map((place) => site.kill(place)));
  await delay(Math.max(...written.map(({ latestMs }) => latestMs)) + ELECTIONS_MS - Date.now());
  // The two instances of this release elect one of them, and the third starts while that one deletes.
  const starts = [0, 1].map((place) => site.start("current", place));
  await Promise.race(starts);
  await Promise.all([...starts, site.start("0.7.0", 2)]);
  expect((await site.at(2).call("look", "k/")).keys).toEqual([]);
});

async function createSite({ skip }: TestContext) {
  skip(!(await hasRelease(RELEASE_0_7_0)), `this clone lacks the commit ${RELEASE_0_7_0.commit}`);
  const modules = { "0.7.0": (await installRelease(RELEASE_0_7_0)).embedded, current: CURRENT.module };
  const resources = new AsyncDisposableStack();
  const root = await mkdtemp(join(tmpdir(), "aspen-expiry-upgrade-"));
  resources.defer(() => rm(root, { recursive: true }));
  const peers = (await freePorts(3)).map((port) => `127.0.0.1:${port}`);
  const running: InstanceProcess<ExpiringInstance>[] = [];
  const releases: Release[] = [];
  const at = (place: number) => running[place] ?? expect.fail("the instance does not run");
  return {
    releases,
    at,
    async start(release: Release, place: number): Promise<void> {
      running[place] = resources.adopt(new InstanceProcess(PROGRAM, [modules[release]]), (child) => child.stop());
      releases[place] = release;
      const options = { peers, listen: peers[place], secret: "5a".repeat(32), callDeadlineMs: 60_000 };
      await at(place).call("open", { ...options, directory: join(root, `${place}`) });
    },
    async stop(place: number): Promise<void> {
      await at(place).call("close");
      await at(place).stop();
    },
    kill: (place: number) => at(place).stop(),
    /** A transfer fails while the instance is still catching up, so it is repeated. */
    lead: (place: number) =>
      vi.waitFor(async () => expect(await at(place).call("lead")).toBe(true), { timeout: 120_000, interval: 100 }),
    [Symbol.asyncDispose]: () => resources.disposeAsync(),
  };
}
