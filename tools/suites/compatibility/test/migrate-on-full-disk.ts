/**
 * A program that migrates copies of a sample on a small file system, with one more free page each time, until that
 * succeeds. After each attempt it frees the disk, migrates again, and prints a line of JSON with the outcome and the data.
 */
import { cpSync, readFileSync, rmSync, statfsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { upgradeDirectory } from "@aspenjs/data-directory/internal/fs";
import { AspenError, SILENT_LOGGER } from "@aspenjs/runtime";
import { openSqliteStateMachine } from "@aspenjs/state-machine/sqlite";

const [sample = "", disk = ""] = process.argv.slice(2);
const [directory, ballast] = [join(disk, "node"), join(disk, "ballast")];
const PAGE_BYTES = 4_096;

/** Migrates as a node does when it opens. No log is given, so nothing replaces what the state loses. */
async function migrate() {
  await upgradeDirectory(directory, SILENT_LOGGER);
  return openSqliteStateMachine({ directory: join(directory, "state"), maintenance: "inline" });
}

async function attempt(): Promise<string> {
  try {
    const opened = await migrate();
    if (opened.kind === "fault") return opened.fault.code;
    await opened.machine.close();
    return "opened";
  } catch (error) {
    if (error instanceof AspenError) return error.code;
    throw error;
  }
}

let outcome = "";
for (let pages = 0; outcome !== "opened" && pages < 500; pages += 1) {
  rmSync(directory, { recursive: true, force: true });
  cpSync(join(sample, "node"), directory, {
    recursive: true,
    filter: (path) => !/\/(blobs|documents|log)$/.test(path),
  });
  const { bavail, bsize } = statfsSync(disk);
  writeFileSync(ballast, new Uint8Array(bavail * bsize - pages * PAGE_BYTES));
  outcome = await attempt();
  rmSync(ballast);
  const opened = await migrate();
  if (opened.kind === "fault") throw new Error(opened.fault.message);
  const checksum = await opened.machine.checksum();
  await opened.machine.close();
  const identity: unknown = JSON.parse(readFileSync(join(directory, "identity.json"), "utf8"));
  console.log(JSON.stringify({ outcome, identity, checksum }));
}
