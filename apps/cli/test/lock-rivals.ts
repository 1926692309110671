import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { fileURLToPath } from "node:url";

/** Above the highest process ID on Linux. */
const DEAD_PID = 2 ** 22 + 1;
const SOURCE = fileURLToPath(new URL("../src/commands/up/local-cluster/command-lock.ts", import.meta.url));

/** Tries to take the lock at the first input, prints the result, and exits at the second input. */
const RIVAL = `
  import { lockCommand } from ${JSON.stringify(SOURCE)};
  process.stdin.once("data", async () => {
    process.stdin.once("data", () => process.exit());
    const taken = lockCommand(process.argv[1], "up", () => new Error("conflict"));
    console.log(await taken.then(() => "locked", (error) => error.message));
  });
  console.error("ready");
`;

/** Several processes try to supersede a stale lock at the same time. Returns their results, sorted. */
export async function raceForLock(rivalCount: number): Promise<readonly string[]> {
  const root = await mkdtemp(join(tmpdir(), "aspen-lock-"));
  try {
    await writeFile(join(root, "up.lock.1"), `${DEAD_PID}\n`);
    const rivals = Array.from({ length: rivalCount }, () =>
      spawn(process.execPath, [...process.execArgv, "--input-type=module", "-e", RIVAL, root, "up"]),
    );
    await Promise.all(rivals.map((rival) => once(rival.stderr, "data")));
    for (const rival of rivals) rival.stdin.write("now");
    const results = await Promise.all(
      rivals.map(async (rival) => {
        const [line] = (await once(rival.stdout, "data")) as [Buffer];
        return String(line).trim();
      }),
    );
    for (const rival of rivals) rival.stdin.write("end");
    await Promise.all(rivals.map((rival) => text(rival.stdout)));
    return results.toSorted();
  } finally {
    await rm(root, { recursive: true });
  }
}
