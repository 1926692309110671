import { readdir, readFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { createProgramFolder } from "./node-program.ts";

/** The position of the niceness among the fields after the thread's name in `/proc/PID/task/TID/stat`. */
const NICENESS_FIELD = 16;

test.runIf(process.platform === "linux")("the engine's own threads come after the event loop", async () => {
  const { root, start } = await createProgramFolder();
  const node = start("--data-dir", join(root, "data"), "--listen", "/ip4/127.0.0.1/tcp/0");
  await node.listening(join(root, "data", "node.json"));
  const tasks = `/proc/${node.child.pid}/task`;
  const niceness = new Map<string, Set<number>>();
  for (const thread of await readdir(tasks)) {
    const [, name = "", fields = ""] = /\((.*)\) (.*)/.exec(await readFile(join(tasks, thread, "stat"), "utf8")) ?? [];
    niceness.set(name, (niceness.get(name) ?? new Set()).add(Number(fields.split(" ")[NICENESS_FIELD])));
  }
  expect(niceness.get("V8Worker")).toEqual(new Set([5]));
  expect(niceness.get("libuv-worker")).toEqual(new Set([0]));
});
