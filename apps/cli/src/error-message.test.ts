import { removedNodeError } from "@aspenjs/protocol/internal";
import { AspenError } from "@aspenjs/runtime";
import { expect, test } from "vitest";
import { failingStore, MemoryHost } from "../test/memory-host.ts";
import { errorMessage } from "./error-message.ts";
import { exitCodeOf } from "./exit-code.ts";

test.each([
  [new AspenError("unavailable", "no quorum"), 4],
  [new AspenError("timeout", "too late"), 4],
  [new AspenError("not_leader", "elsewhere"), 4],
  [new AspenError("forbidden", "not yours"), 1],
  [new AspenError("unauthorized", "the ticket has expired"), 1],
  [new AspenError("internal", "broken"), 1],
  [new AspenError("invalid_request", "nonsense"), 2],
])("%s has its code in the message, and an exit code", async (error, exitCode) => {
  const run = await new MemoryHost({ store: failingStore(error) }).run("kv", "get", "a");
  expect(run.exitCode).toBe(exitCode);
  expect(run.errors).toContain(`aspen: ${error.code}: ${error.message}\n`);
});

test("an error of a node that is not the leader names the leader", async () => {
  const store = failingStore(new AspenError("not_leader", "elsewhere", { details: { leader: 2 } }));
  const { errors } = await new MemoryHost({ store }).run("kv", "put", "a", "1", "--endpoint", "127.0.0.1:7600");
  expect(errors).toContain("  node 2 is the leader; omit --endpoint to reach it\n");
});

test("a node that was removed is named as such, with what to do", async () => {
  const run = await new MemoryHost({ store: failingStore(removedNodeError()) }).run("kv", "get", "a");
  expect(run.exitCode).toBe(4);
  expect(run.errors).toMatch(/^aspen: unavailable: this node was removed from the cluster\n {2}connect to a member/);
});

test.each([
  ["ENOTDIR", "invalid_request", 2],
  ["EACCES", "invalid_request", 2],
  ["ENOSPC", "disk_full", 1],
  ["EADDRINUSE", "unavailable", 4],
  ["EMFILE", "resource_exhausted", 4],
  ["EIO", "internal", 1],
] as const)("%s of the system is %s", (systemCode, code, exitCode) => {
  const error = Object.assign(new Error(`${systemCode}: open '/x'`), { code: systemCode, syscall: "open" });
  expect(errorMessage(error, "--ticket")).toBe(`aspen: ${code}: ${systemCode}: open '/x'\n`);
  expect(exitCodeOf(error)).toBe(exitCode);
});

test("an error is printed with its causes and the source of the ticket", async () => {
  const cause = new AspenError("unavailable", "the dial failed", { cause: new Error("connect ECONNREFUSED") });
  const store = failingStore(new AspenError("timeout", "the deadline passed", { cause }));
  expect((await new MemoryHost({ store }).run("kv", "get", "a")).errors).toBe(
    [
      "aspen: timeout: the deadline passed",
      "  caused by: unavailable: the dial failed",
      "  caused by: connect ECONNREFUSED",
      "  the ticket is from ASPEN_TICKET",
      "",
    ].join("\n"),
  );
});
