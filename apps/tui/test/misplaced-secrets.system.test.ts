import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { expect, test } from "vitest";
import { linesRepeating, SAMPLE_SECRETS } from "@aspenjs/helpers/sample-secrets";

const MAIN = join(import.meta.dirname, "../src/main.ts");
/** The program looks for its ticket only in a terminal. */
const TERMINAL = "data:text/javascript,process.stdin.isTTY=process.stdout.isTTY=true";

test.each(["", "--ascii=", "--ticket-file=", "--data-dir="])("aspen-tui %sSECRET does not repeat it", (flag) => {
  for (const secret of [SAMPLE_SECRETS.hex, SAMPLE_SECRETS.clientTicket]) {
    const words = ["--conditions=@aspenjs/source", "--import", TERMINAL, MAIN, flag + secret];
    const env = { ...process.env, TERM: "xterm" };
    const { status, stdout, stderr } = spawnSync(process.execPath, words, { encoding: "utf8", env, timeout: 60_000 });
    expect(status).toBeGreaterThan(0);
    expect(linesRepeating(secret, stdout + stderr)).toEqual([]);
  }
});
