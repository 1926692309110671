import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { onTestFinished } from "vitest";
import { open, type OpenOptions } from "../src/index.ts";

export { freePorts } from "@aspenjs/helpers/free-ports";

export const SECRET = "a passphrase that is long enough for a test";

export async function scratchDirectory(): Promise<string> {
  const directory = await mkdtemp(join(tmpdir(), "aspen-embedded-"));
  onTestFinished(() => rm(directory, { recursive: true, force: true }));
  return directory;
}

const closers: (() => Promise<void>)[] = [];

/**
 * Closed when the test ends, before its directory is removed. All instances close together: one by one, a voter would
 * wait for a successor.
 */
export function openForTest(options: OpenOptions): ReturnType<typeof open> {
  const ending = new AbortController();
  const opened = open({ signal: ending.signal, deadlineMs: 120_000, callDeadlineMs: 60_000, ...options });
  closers.push(async () => {
    ending.abort();
    await (await opened.catch(() => undefined))?.close();
  });
  onTestFinished(async () => void (await Promise.all(closers.splice(0).map((close) => close()))));
  return opened;
}
