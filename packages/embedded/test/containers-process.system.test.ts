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

const WITH_FLOCK = "true";
const WITHOUT_FLOCK = "mount --bind /dev/null $(command -v flock)";
const REFUSED = "conflict,conflict,conflict,conflict,in_use,in_use,in_use";

async function start(setUp: string, ...paths: string[]) {
  const words = [...CONTAINER, "sh", "-c", `${setUp} && exec "$@"`, "sh", ...PROGRAM, ...paths];
  const child = spawn("unshare", words, { stdio: ["pipe", "pipe", "inherit"] });
  onTestFinished(() => void child.kill("SIGKILL"));
  return { child, outcomes: String(await once(child.stdout, "data")).trim() };
}

test.runIf(hasNamespaces).each([
  ["has", WITH_FLOCK],
  ["lacks", WITHOUT_FLOCK],
])("if a container %s the command flock, its copied stores exclude all others until it is killed", async (_, setUp) => {
  const [volume, copy] = [await scratchDirectory(), await scratchDirectory()];
  const first = await start(setUp, volume, copy);
  expect(first.outcomes).toBe(OPENED);
  // One after the other, so that they do not exclude each other.
  expect((await start(WITH_FLOCK, volume)).outcomes).toBe(REFUSED);
  expect((await start(WITHOUT_FLOCK, volume)).outcomes).toBe(REFUSED);
  expect((await start(setUp, copy)).outcomes).toBe(OPENED);
  first.child.kill("SIGKILL");
  await once(first.child, "close");
  expect((await start(setUp, volume)).outcomes).toBe(OPENED);
});
