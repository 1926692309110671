import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { straceProblem, traceProgram } from "../strace-program.ts";
import { UNSYNCED } from "./durability-canaries.ts";
import { CALLS, writesBeforeAcknowledgements } from "./traced-writes.ts";

test(`the observation of system calls finds this bug: ${UNSYNCED.name}`, async ({ skip }) => {
  const problem = straceProblem();
  skip(problem !== undefined, problem);
  const directory = await mkdtemp(join(tmpdir(), "aspen-log-"));
  onTestFinished(() => rm(directory, { recursive: true }));
  const options = { directory, strace: ["-e", CALLS], canary: UNSYNCED };
  const { calls } = traceProgram("append-batches", [join(directory, "log"), "8", "segments"], options);
  expect(writesBeforeAcknowledgements(calls)).toContain("write");
});
