/** The program in a real terminal, without a cluster to connect to. */
import { spawnSync } from "node:child_process";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { ClusterSecret, encodeClientTicket } from "@aspenjs/protocol";
import { afterAll, beforeAll, expect, test } from "vitest";
import { TMUX_PROBLEM, TmuxTerminal } from "./tmux-terminal.ts";

const MAIN = fileURLToPath(new URL("../src/main.ts", import.meta.url));

let directory: string;

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), "aspen-tui-"));
  const secret = ClusterSecret.parse("0123456789abcdef".repeat(4));
  // Nothing listens there.
  const addresses = ["/ip4/127.0.0.1/tcp/9"];
  const fields = { id: "00".repeat(16), clusterId: "c1", addresses, access: "admin", keyPrefixes: [] } as const;
  await writeFile(
    join(directory, "ticket"),
    encodeClientTicket({ ...fields, expiresAtMs: undefined }, secret.ticketKey()),
  );
});

afterAll(() => rm(directory, { recursive: true }));

function runWithoutTerminal(...words: readonly string[]) {
  const command = ["--conditions=@aspenjs/source", MAIN, ...words];
  const env = { NODE_OPTIONS: process.env["NODE_OPTIONS"] };
  return spawnSync(process.execPath, command, { cwd: directory, env, encoding: "utf8" });
}

test("without a terminal it says so, and exits with 2", () => {
  const { status, stderr } = runWithoutTerminal("--ticket-file", "ticket");
  expect({ status, stderr }).toEqual({
    status: 2,
    stderr: expect.stringMatching(/^aspen-tui: the dashboard needs a terminal/),
  });
  const unknown = runWithoutTerminal("--nonsense\u009b2J");
  expect([unknown.status, unknown.stderr]).toEqual([
    2,
    expect.stringContaining("unknown option '--nonsense\\u009b2J'"),
  ]);
});

test.skipIf(TMUX_PROBLEM !== undefined)(
  `it starts, follows the size of the terminal, and leaves the screen as it was${TMUX_PROBLEM ? ` (${TMUX_PROBLEM})` : ""}`,
  async () => {
    const terminal = new TmuxTerminal({
      columns: 80,
      rows: 24,
      workingDirectory: directory,
      programArguments: ["--ticket-file", "ticket"],
      variables: { NO_COLOR: "1", CI: "true" },
    });
    try {
      await terminal.shows(/1 Cluster.*7 Events/);
      terminal.resize(120, 40);
      await terminal.shows(/read-only \(w\)$/m);
      terminal.press("?");
      await terminal.shows(/Keys of Cluster/);
      terminal.press("C-c");
      await terminal.shows(/^before\nexit code 0$/m);
      expect(terminal.output).not.toMatch(/\u001b\[3\dm/);
    } finally {
      terminal.close();
    }
  },
);
