import type { AspenClient } from "@aspenjs/client";
import type { SecretRotationStatus } from "@aspenjs/protocol";
import { describe, expect, test } from "vitest";
import { MemoryHost } from "../../../../test/memory-host.ts";

const OLD = "0a".repeat(16);
const NEW = "0b".repeat(16);
const offered = (...missing: number[]): SecretRotationStatus => ({
  rotation: { phase: "offered", current: OLD, retired: [], next: NEW, holders: [1] },
  missing,
});
const SETTLED: SecretRotationStatus = { rotation: { phase: "settled", current: OLD, retired: [] }, missing: [] };
const SHARED: SecretRotationStatus = {
  rotation: { phase: "shared", current: OLD, retired: [], next: NEW, holders: [1, 2, 3] },
  missing: [],
};
const DONE: SecretRotationStatus = { rotation: { phase: "settled", current: NEW, retired: [OLD] }, missing: [] };

/** A cluster that returns these answers in order. */
function scripted(...answers: readonly SecretRotationStatus[]) {
  const requests: string[] = [];
  const rotateSecret: AspenClient["rotateSecret"] = async ({ step, secretName }) => {
    const answer = answers[requests.length];
    requests.push(secretName === undefined ? step : `${step} ${secretName}`);
    if (answer === undefined) throw new Error("unexpected request");
    return answer;
  };
  return { requests, rotateSecret };
}

describe("rotate-secret", () => {
  test("waits until every member has the new secret, then prints the next steps", async () => {
    const { requests, rotateSecret } = scripted(SETTLED, offered(2, 3), offered(3), offered(3), SHARED);
    const run = await new MemoryHost({ rotateSecret }).run("cluster", "rotate-secret", "-o", "raw");
    expect(run).toMatchObject({ exitCode: 0, output: "shared\n" });
    expect(run.errors.split("\n").slice(0, 3)).toEqual([
      "waiting for nodes 2, 3 to hold the new secret",
      "waiting for node 3 to hold the new secret",
      "The cluster accepts both secrets now. Replace the client, blob and join tickets of the old secret, then retire it:",
    ]);
    expect(run.errors).toContain("A rotation does not end the tickets of documents");
    expect(requests).toEqual(["look", ...Array.from({ length: 4 }, () => `begin ${OLD}`)]);
  });

  test("can be interrupted", async () => {
    const { rotateSecret } = scripted(SETTLED, offered(3));
    const host = new MemoryHost({ rotateSecret, onWait: (waiting) => waiting.interrupt() });
    const run = await host.run("cluster", "rotate-secret");
    expect(run).toMatchObject({ exitCode: 4, output: "" });
    expect(run.errors).toContain("the cluster continues the rotation");
  });

  test.each([
    [["--finish"], [SHARED, DONE], ["look", `finish ${OLD}`], "settled\n"],
    [["--finish", "--force"], [SHARED, DONE], ["look", `finishAnyway ${OLD}`], "settled\n"],
    [["--finish"], [DONE], ["look"], "settled\n"],
    [["--force"], [offered(3), SHARED], ["look", `beginAnyway ${OLD}`], "shared\n"],
    [["--status"], [offered(3)], ["look"], "offered\n"],
  ])("%j sends only the necessary requests", async (words, answers, steps, output) => {
    const { requests, rotateSecret } = scripted(...answers);
    const run = await new MemoryHost({ rotateSecret }).run("cluster", "rotate-secret", ...words, "-o", "raw");
    expect(run).toMatchObject({ exitCode: 0, output });
    expect(requests).toEqual(steps);
  });

  describe("--finish-after", () => {
    const words = ["cluster", "rotate-secret", "--finish-after", "10m", "-o", "raw"];

    test("runs all steps, and finishes with the ticket that it has printed", async () => {
      const { requests, rotateSecret } = scripted(
        SETTLED,
        offered(3),
        SHARED,
        { ...SHARED, missing: [4] },
        SHARED,
        DONE,
      );
      const host = new MemoryHost({ rotateSecret });
      const run = await host.run(...words);
      expect(run).toMatchObject({ exitCode: 0, output: "an issued ticket\n" });
      expect(run.errors).toContain("waiting for node 4 to hold");
      expect(requests).toEqual(["look", `begin ${OLD}`, `begin ${OLD}`, "look", "look", `finish ${OLD}`]);
      expect(host.issued).toEqual([{ access: "admin" }]);
      expect(host.connections.map(({ ticket }) => ticket)).toEqual(["a ticket", "an issued ticket"]);
      expect(host.closedClients).toBe(2);
      expect(host.nowMs).toBeGreaterThanOrEqual(600_000);
    });

    test("does not retire the old secret if it is interrupted while clients get new tickets", async () => {
      const { requests, rotateSecret } = scripted(SETTLED, SHARED);
      const run = await new MemoryHost({ rotateSecret, onWait: (waiting) => waiting.interrupt() }).run(...words);
      expect(run).toMatchObject({ exitCode: 4, output: "an issued ticket\n" });
      expect(run.errors).toContain("the cluster still accepts both secrets");
      expect(requests).toEqual(["look", `begin ${OLD}`]);
    });

    test("rejects a time beyond the limit", async () => {
      const { requests, rotateSecret } = scripted();
      const run = await new MemoryHost({ rotateSecret }).run("cluster", "rotate-secret", "--finish-after", "30d");
      expect([run.exitCode, requests]).toEqual([2, []]);
    });
  });

  test("--status prints the names of the secrets and the missing members", async () => {
    const { rotateSecret } = scripted(offered(2, 3));
    const run = await new MemoryHost({ rotateSecret }).run("cluster", "rotate-secret", "--status", "-o", "json");
    expect(JSON.parse(run.output)).toEqual({
      phase: "offered",
      current: OLD,
      next: NEW,
      missing: ["2", "3"],
      retired: [],
    });
  });

  test.each([["--force"], ["--status", "--finish"], ["--finish", "--finish-after", "1m"]])(
    "%j is a usage error",
    async (...words) => {
      const { rotateSecret } = scripted(SETTLED);
      const run = await new MemoryHost({ rotateSecret }).run("cluster", "rotate-secret", ...words);
      expect(run).toMatchObject({ exitCode: 2, output: "" });
    },
  );
});
