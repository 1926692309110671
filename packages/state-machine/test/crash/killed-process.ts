/** Kills processes that apply entries or install a snapshot, and compares what they leave with a replay of the log. */
import { spawn } from "node:child_process";
import { cp, readdir, rm } from "node:fs/promises";
import { join } from "node:path";
import { createInterface } from "node:readline";
import type { KeyValueStateMachine } from "@aspenjs/kv";
import { expect } from "vitest";
import { createMemoryStateMachine } from "../../src/memory/index.ts";
import { newDirectory, openMachine } from "../sqlite/sqlite-subject.ts";
import { crashLog } from "./crash-log.ts";

const CHILD = join(import.meta.dirname, "../programs/crash-child.ts");
const log = crashLog();
const DONOR_INDEX = log.length / 2;

/** Starts the child and kills it `delayMs` after its first line that starts with `word`. @returns how far it has stored the log */
function runAndKill(args: readonly string[], word: string, delayMs: number): Promise<number> {
  return new Promise((resolve, reject) => {
    const child = spawn(process.execPath, ["--conditions=@aspenjs/source", CHILD, ...args], {
      stdio: ["ignore", "pipe", "pipe"],
    });
    let storedIndex = 0;
    let errors = "";
    let timer: NodeJS.Timeout | undefined;
    child.stderr.on("data", (chunk: Buffer) => (errors += chunk.toString()));
    createInterface(child.stdout).on("line", (line) => {
      if (line.startsWith(word)) timer ??= setTimeout(() => child.kill("SIGKILL"), delayMs);
      if (line.startsWith("stored ")) storedIndex = Number(line.slice("stored ".length));
    });
    child.on("error", reject);
    child.on("close", (code, signal) => {
      if (signal === "SIGKILL") resolve(storedIndex);
      else reject(new Error(`the child ended by itself with ${code}: ${errors}`));
    });
  });
}

async function expectReplay(machine: KeyValueStateMachine): Promise<void> {
  const replay = createMemoryStateMachine();
  expect((await replay.apply(log.slice(0, machine.appliedState.lastApplied.index))).kind).toBe("applied");
  expect(machine.appliedState).toEqual(replay.appliedState);
  expect(machine.revision).toBe(replay.revision);
  expect(await machine.checksum()).toBe(await replay.checksum());
}

/** Kills one process after the other on the same directory. Flushed entries must survive, and so must snapshots. */
export async function killWhileApplying(seed: number, delaysMs: readonly number[]): Promise<void> {
  const directory = await newDirectory();
  for (const [position, delayMs] of delaysMs.entries()) {
    const storedIndex = await runAndKill([directory, String(seed + position)], "applied", delayMs);
    const machine = await openMachine({ directory, maintenance: "inline" });
    expect(machine.appliedState.lastApplied.index).toBeGreaterThanOrEqual(storedIndex);
    await expectReplay(machine);
    await (await machine.openSnapshot())?.close();
    await machine.close();
    expect((await readdir(directory)).toSorted()).toEqual(["snapshots", "state.lock", "state.sqlite"]);
  }
  await rm(directory, { recursive: true });
}

/** A directory whose state and snapshot have applied half of the log. The caller removes it. */
export async function newDonor(): Promise<string> {
  const directory = await newDirectory();
  const donor = await openMachine({ directory, maintenance: "inline" });
  await donor.apply(log.slice(0, DONOR_INDEX));
  await donor.takeSnapshot();
  await donor.close();
  return directory;
}

/** @returns whether the directory has the old state or the installed one */
export async function killWhileInstalling(seed: number, delayMs: number, donor: string): Promise<"old" | "installed"> {
  const directory = await newDirectory();
  const donorCopy = join(directory, "donor");
  await cp(donor, donorCopy, { recursive: true });
  const target = join(directory, "target");
  await runAndKill([target, String(seed), donorCopy], "installing", delayMs);
  const machine = await openMachine({ directory: target, maintenance: "inline" });
  await expectReplay(machine);
  const isInstalled = machine.appliedState.lastApplied.index >= DONOR_INDEX;
  await machine.close();
  await rm(directory, { recursive: true });
  return isInstalled ? "installed" : "old";
}
