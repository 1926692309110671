import { spawn } from "node:child_process";
import { once } from "node:events";
import { readdir, rm } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { SeededRandom } from "@aspenjs/runtime/deterministic";
import { expect } from "vitest";
import { newDirectory, openMachine } from "../sqlite/sqlite-subject.ts";
import { crashLog } from "./crash-log.ts";

const CHILD = join(import.meta.dirname, "../programs/compact-child.ts");
const DELAY_MS_MAX = 150;

/** Kills processes that rewrite a state file. Each leaves the whole state. */
export async function killCompactions(seed: number, killCount: number): Promise<void> {
  const directory = await newDirectory();
  const random = new SeededRandom(seed);
  const filled = await openMachine({ directory, maintenance: "inline" });
  await filled.apply(crashLog().slice(0, 2_000));
  const expected = [filled.appliedState, await filled.checksum()];
  await filled.close();
  for (let kill = 1; kill <= killCount; kill += 1) {
    const child = spawn(process.execPath, ["--conditions=@aspenjs/source", CHILD, directory], {
      stdio: ["ignore", "pipe", "inherit"],
    });
    await once(child.stdout, "data");
    await sleep(random.below(DELAY_MS_MAX));
    child.kill("SIGKILL");
    expect(await once(child, "close")).toEqual([null, "SIGKILL"]);
    const machine = await openMachine({ directory, maintenance: "inline" });
    expect([machine.appliedState, await machine.checksum()], `seed ${seed}, kill ${kill}`).toEqual(expected);
    await machine.close();
    expect((await readdir(directory)).toSorted()).toEqual(["snapshots", "state.lock", "state.sqlite"]);
  }
  await rm(directory, { recursive: true });
}
