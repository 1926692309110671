import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { freePorts } from "../../../support/helpers/free-ports.ts";
import { LAST_RELEASE } from "../src/earlier-release.ts";
import { InstanceProcess } from "../src/instance-process.ts";
import { CURRENT, prepareRelease, STEP_MS_MAX } from "./embedded-upgrade.ts";
import type { ServingInstance } from "./programs/serving-instance.ts";

type Instance = InstanceProcess<ServingInstance>;

const PROGRAM = new URL("programs/serving-instance.ts", import.meta.url);
const KEYS = Array.from({ length: 40 }, (_, number) => `key/${number}`);
const WAITING = { timeout: STEP_MS_MAX };

/** Checks that what one instance does reaches the other. The mark sets the data of this check apart. */
async function expectService(one: Instance, other: Instance, mark: string): Promise<void> {
  await one.call("putAll", KEYS, mark);
  const values = KEYS.map((key) => key + mark);
  expect(await other.call("getAll", [...KEYS, "absent", ...KEYS])).toEqual([...values, undefined, ...values]);

  const messages = [`${mark} first`, `${mark} second`];
  for (const message of messages) await one.call("publish", message);
  await expect.poll(() => other.call("messages", mark), WAITING).toEqual(messages);

  const [job] = await Promise.all([other.call("takeJob"), one.call("addJob", mark)]);
  expect(job).toBe(mark);

  await one.call("lock");
  const seenUnderLock = other.call("lock").then(() => other.call("getAll", ["guarded"]));
  for (const step of ["begun", "half done", mark]) await one.call("putAll", ["guarded"], step);
  await one.call("unlock");
  expect(await seenUnderLock).toEqual([`guarded${mark}`]);
  await other.call("unlock");

  await one.call("signIn", mark);
  for (const instance of [other, one, other]) expect(await instance.call("visit")).toBe(mark);
  await one.call("signOut");
  expect(await other.call("visit"), mark).toBeUndefined();
}

test(`during a rolling upgrade from ${LAST_RELEASE.version}, every leader serves gets, messages, jobs, locks and sessions`, async ({
  skip,
}) => {
  const { embedded, root } = await prepareRelease(LAST_RELEASE, skip);
  const peers = (await freePorts(3)).map((port) => `127.0.0.1:${port}`);
  const shared = { peers, secret: "5a".repeat(32), deadlineMs: STEP_MS_MAX, callDeadlineMs: 60_000 };
  const start = async (module: string, place: number): Promise<Instance> => {
    const options = { ...shared, listen: peers[place], directory: join(root, String(place)) };
    const instance: Instance = new InstanceProcess(PROGRAM, [module, JSON.stringify(options)]);
    onTestFinished(() => instance.stop());
    await instance.call("ready");
    return instance;
  };
  const instances = await Promise.all(peers.map((_, place) => start(embedded.module, place)));
  for (const [place, earlier] of instances.entries()) {
    await earlier.call("close");
    await earlier.stop();
    instances[place] = await start(CURRENT.module, place);
    // The first instance is upgraded first and the third last, so each release leads each mixed cluster once.
    for (const leader of [0, 2]) {
      await expect.poll(() => instances[leader]?.call("lead"), WAITING).toBe(true);
      for (const [from, one] of instances.entries()) {
        const mark = ` with ${place + 1} upgraded, led by ${leader}, from ${from}`;
        for (const [to, other] of instances.entries()) {
          if (to !== from) await expectService(one, other, `${mark} to ${to}`);
        }
        if (from > place) continue;
        const values = KEYS.map((key) => key + mark);
        expect(await one.call("putAndGetStale", values)).toEqual(values);
      }
    }
  }
}, 900_000);
