import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { linesRepeating, SAMPLE_SECRETS } from "@aspenjs/helpers/sample-secrets";
import { NodeProgram } from "./node-program.ts";

const { hex, clientTicket } = SAMPLE_SECRETS;

async function start(words: readonly string[], variables: Record<string, string> = {}): Promise<NodeProgram> {
  const directory = await mkdtemp(join(tmpdir(), "aspen-secrets-"));
  const program = new NodeProgram(words, directory, { ASPEN_LISTEN: "127.0.0.1:0", ...variables });
  onTestFinished(async () => {
    program.child.kill("SIGKILL");
    await program.ended;
    await rm(directory, { recursive: true });
  });
  return program;
}

test.each([
  { place: "--config", secret: clientTicket, words: ["--config", clientTicket] },
  { place: "the file of restore", secret: hex, words: ["restore", hex, "--data-dir", "data"] },
  { place: "ASPEN_JOIN_TICKET_FILE", secret: hex, words: [], variables: { ASPEN_JOIN_TICKET_FILE: hex } },
])("the error about a missing file does not repeat what $place holds", async ({ secret, words, variables }) => {
  const { exitCode, output, errors } = await (await start(words, variables)).ended;
  expect(exitCode).toBeGreaterThan(0);
  expect(errors).toContain("…");
  expect(linesRepeating(secret, output + errors)).toEqual([]);
});

test("no log line repeats a secret that was given as a path", async () => {
  const program = await start(["--data-dir", hex, "--log-level", "debug"]);
  await program.logged("node started");
  program.child.kill("SIGTERM");
  const { output, errors } = await program.ended;
  expect(errors).toContain("…");
  expect(linesRepeating(hex, output + errors)).toEqual([]);
});
