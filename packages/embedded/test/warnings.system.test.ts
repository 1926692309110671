import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { freePorts, openForTest, scratchDirectory, SECRET } from "./places.ts";

async function places(count: number) {
  const root = await scratchDirectory();
  const addresses = (await freePorts(count)).map((port) => `127.0.0.1:${port}`);
  const warnings = [];
  const note = ({ code, message }) =>
    void (code?.startsWith("ASPEN_") && message.includes(root) && warnings.push({ code, message }));
  process.on("warning", note);
  onTestFinished(() => void process.off("warning", note));
  const start = (index: number, listed: readonly number[], options = {}) =>
    openForTest({
      directory: join(root, String(index)),
      listen: addresses[index],
      peers: listed.map((each) => addresses[each]),
      secret: SECRET,
      ...options,
    });
  return { start, warnings };
}

test(
  "a needed voter says why its close waits, and then tells its program to keep the disk",
  { timeout: 180_000 },
  async () => {
    const { start, warnings } = await places(3);
    const all = [0, 1, 2];
    const instances = await Promise.all(all.map((index) => start(index, all, { handOverMs: 15_000 })));
    await instances[2].close();
    const closing = instances[1].close();
    await expect.poll(() => warnings.length, { timeout: 20_000 }).toBe(1);
    await instances[0].put("meanwhile", "written");
    await closing;
    expect(warnings).toEqual([
      { code: "ASPEN_CLOSE_WAITS", message: expect.stringContaining("the other voters are no majority") },
      { code: "ASPEN_HAND_OVER", message: expect.stringMatching(/Keep this disk.*a vote that the cluster needs/) },
    ]);
    const again = await start(1, all);
    expect(await again.get("meanwhile")).toBe("written");
    await Promise.all([again.close(), instances[0].close()]);
  },
);

test(
  "an instance that meets a second cluster does not open, and the instances of that cluster warn",
  { timeout: 180_000 },
  async () => {
    const { start, warnings } = await places(4);
    const [running, other, ...rest] = await Promise.all([
      start(0, [0], { voters: 1 }),
      ...[1, 2, 3].map((index) => start(index, [1, 2, 3])),
    ]);
    await other.close();
    // A supervisor starts the instance again and again.
    for (let starts = 0; starts < 5 && warnings.length === 0; starts += 1) {
      await expect(start(1, [0, 1, 2, 3])).rejects.toMatchObject({
        code: "conflict",
        details: { reason: "otherCluster" },
      });
    }
    expect(warnings).toEqual([
      { code: "ASPEN_OTHER_CLUSTER", message: expect.stringContaining("keep all directories") },
    ]);
    const { details } = await running.checkState({ withDetails: true });
    expect(details.failingTasks).toHaveLength(1);
    await Promise.all(rest.map((instance) => instance.close()));
  },
);
