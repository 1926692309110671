import { chmodSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test, vi } from "vitest";
import { NodeProgram } from "./node-program.ts";

test("a service tells systemd when it listens, reads its settings again after SIGHUP, and stops after SIGTERM", async () => {
  const directory = mkdtempSync(join(tmpdir(), "aspen-service-"));
  try {
    const notices = join(directory, "notices");
    writeFileSync(join(directory, "systemd-notify"), `#!/bin/sh\necho "$1" >> ${notices}\n`);
    chmodSync(join(directory, "systemd-notify"), 0o755);
    const configFile = join(directory, "aspen.toml");
    const config = (level: string, heartbeatMs: number): void =>
      writeFileSync(configFile, `log-level = "${level}"\n[raft]\nheartbeat-ms = ${heartbeatMs}\n`);
    config("info", 100);
    const words = ["--config", configFile, "--data-dir", "data", "--listen", "/ip4/127.0.0.1/tcp/0"];
    const variables = { NOTIFY_SOCKET: "unused", PATH: `${directory}:${process.env["PATH"]}` };
    const node = new NodeProgram(words, directory, variables, { hasTerminal: false });
    await node.listening(join(directory, "data/node.json"));
    await vi.waitUntil(() => existsSync(notices), 30_000);
    expect(readFileSync(notices, "utf8")).toBe("--ready\n");

    config("error", 50);
    node.child.kill("SIGHUP");
    await node.logged('"applied":["log-level"],"needRestart":["heartbeat-ms"]');
    node.child.kill("SIGTERM");
    const { exitCode, errors } = await node.ended;
    expect(exitCode).toBe(0);
    expect(errors).not.toContain("stopping");
  } finally {
    rmSync(directory, { recursive: true });
  }
});

test("aspen-node prints its release, and files for supervisors, without a configuration", async () => {
  const run = (...words: string[]) => new NodeProgram(words, tmpdir(), { ASPEN_CONFIG: "missing" }).ended;
  expect((await run("--version")).output).toMatch(/^\d+\.\d+\.\d+\n$/);
  expect(await run("service", "systemd")).toMatchObject({ exitCode: 0, output: expect.stringContaining("[Service]") });
  expect(await run("service", "init")).toMatchObject({ exitCode: 2, output: "" });
});
