import { execFile, spawnSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { expect, onTestFinished, test } from "vitest";
import { NODE_WITH_SOURCES } from "../../../docs/manual/installation.ts";
import { FIREFOX } from "../src/firefox.ts";

/** Firefox contacts its vendor at every start. Here it has only a loopback interface, and ends with the program. */
const NAMESPACES = ["--map-root-user", "--net", "--pid", "--fork", "--kill-child", "--mount-proc"];
const PROGRAM_MS_MAX = 600_000;
const canRun = spawnSync("unshare", [...NAMESPACES, "sh", "-c", `command -v ${FIREFOX}`]).status === 0;

test.skipIf(!canRun)(
  "two people share the notes in Firefox, also over a reload while the server is away",
  { timeout: 2 * PROGRAM_MS_MAX },
  async () => {
    const cwd = mkdtempSync(join(tmpdir(), "aspen-firefox-"));
    onTestFinished(() => rmSync(cwd, { recursive: true }));
    const program = [...NODE_WITH_SOURCES, fileURLToPath(import.meta.resolve("./notes-in-firefox.ts"))];
    const command = [...NAMESPACES, "sh", "-ec", 'ip link set lo up; exec "$@"', "sh", ...program];
    const options = {
      cwd,
      env: { ...process.env, TMPDIR: cwd },
      timeout: PROGRAM_MS_MAX,
      killSignal: "SIGKILL",
    } as const;
    await expect(promisify(execFile)("unshare", command, options)).resolves.toMatchObject({ stdout: "" });
  },
);
