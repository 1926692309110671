import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { scratchDirectory } from "./places.ts";

const CONTAINER = ["--net", "--mount", "--pid", "--fork", "--kill-child"];
const PROGRAM = [process.execPath, "--conditions=@aspenjs/source", join(import.meta.dirname, "programs/stores.ts")];
const OPENED = "opened,opened,opened,opened,opened,opened,opened";

const hasNamespaces = spawnSync("unshare", [...CONTAINER, "true"]).status === 0;
if (!hasNamespaces) console.log("the locks between containers are skipped: they need root and `unshare`");

test.runIf(hasNamespaces).each([
  ["with", "true"],
  ["without", "mount --bind /dev/null $(command -v flock)"],
])("%s the command flock, stores that were copied stay locked until their container is killed", async (_, setUp) => {
  const start = async (...paths: string[]) => {
    const words = [...CONTAINER, "sh", "-c", `${setUp} && exec "$@"`, "sh", ...PROGRAM, ...paths];
    const child = spawn("unshare", words, { stdio: ["pipe", "pipe", "inherit"] });
    onTestFinished(() => void child.kill("SIGKILL"));
    return { child, outcomes: String(await once(child.stdout, "data")).trim() };
  };
  const [volume, copy] = [await scratchDirectory(), await scratchDirectory()];
  const first = await start(volume, copy);
  expect(first.outcomes).toBe(OPENED);
  const [second, copied] = await Promise.all([start(volume), start(copy)]);
  expect(second.outcomes).toBe("conflict,conflict,conflict,conflict,in_use,in_use,in_use");
  expect(copied.outcomes).toBe(OPENED);
  first.child.kill("SIGKILL");
  await once(first.child, "close");
  expect((await start(volume)).outcomes).toBe(OPENED);
});
