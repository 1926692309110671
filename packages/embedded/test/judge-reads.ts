import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import { canaryLaunch, type Canary } from "@aspenjs/canary";
import { onTestFinished } from "vitest";
import { freePorts, scratchDirectory } from "./places.ts";

const PROGRAM = join(import.meta.dirname, "programs/judged-reads.ts");

/** Runs an application that reads beside many changes, with a planted bug if one is given, and checks its history. */
export async function judgeReads(canary?: Canary) {
  const { execArgv, env } = canary === undefined ? { execArgv: [], env: {} } : canaryLaunch(canary);
  const places = [await scratchDirectory(), ...(await freePorts(2)).map(String)];
  const words = [...execArgv, "--conditions=@aspenjs/source", PROGRAM, ...places];
  const running = promisify(execFile)(process.execPath, words, { env: { ...process.env, ...env } });
  onTestFinished(() => void running.child.kill("SIGKILL"));
  const { stdout } = await running;
  return JSON.parse(stdout) as { verdict: string; phase: string; text: string; counts: Record<string, number> };
}
