/**
 * What an operator does on a bad day, in a real terminal, against a cluster under load: every screen, every action, a
 * terminal that changes its size, and a leader that is killed.
 */
import { chmod, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { LocalCluster } from "./local-cluster.ts";
import { TMUX_PROBLEM, TmuxTerminal, type TerminalOptions } from "./tmux-terminal.ts";

const START_MS = 120_000;
/** From the kill of the leader until the dashboard names the next one: about 1 s on a machine that is not busy. */
const NEW_LEADER_MS = 10_000;

const SCREENS = [
  ["1", /^ID HOST +ROLE/m],
  ["2", /Write latency p50/],
  ["3", /all keys .* revision/],
  ["4", /sql>/],
  ["5", /Open watches/],
  ["6", /committed \d+/],
  ["7", /info and above/],
  ["8", /films\/1/],
] as const;

/** Each would do something to a terminal, or move what is next to it. */
const HOSTILE_KEYS = [
  "hostile/\u001b[2J\u001b]0;owned\u0007",
  "hostile/line\nbreak\ttab",
  "hostile/👩‍👩‍👧 family ❤️",
  "hostile/漢字かな",
  "hostile/e\u0301cole",
  `hostile/${"x".repeat(1_016)}`,
];

let cluster: LocalCluster;
const open: TmuxTerminal[] = [];

beforeAll(async () => {
  if (TMUX_PROBLEM !== undefined) return;
  cluster = await LocalCluster.start();
  const value = new TextEncoder().encode("before \u001b[2J\u001b[31m\u0000 after");
  await cluster.client.store.write({ kind: "setMulti", pairs: HOSTILE_KEYS.map((key) => ({ key, value })) });
  await cluster.client.blobs.add(value, { tag: "films/1" });
  cluster.load();
}, START_MS);

afterAll(async () => {
  for (const terminal of open) terminal.close();
  if (TMUX_PROBLEM === undefined) await cluster.stop();
}, START_MS);

function openTerminal(columns: number, rows: number, options: Partial<TerminalOptions> = {}): TmuxTerminal {
  const terminal = new TmuxTerminal({ columns, rows, workingDirectory: cluster.directory, ...options });
  open.push(terminal);
  return terminal;
}

/** Holds for every frame of every screen. */
function expectWhole({ lines }: TmuxTerminal): void {
  expect(lines[0]).toMatch(/^aspen .*\(w\)$/);
  expect(lines[1]).toMatch(/1 Cluster/);
  expect(lines.join("\n")).not.toMatch(/^\s+at .*:\d+:\d+\)?$/m);
}

const name = `in a terminal${TMUX_PROBLEM === undefined ? "" : `, skipped: ${TMUX_PROBLEM}`}`;

test.skipIf(TMUX_PROBLEM !== undefined).each([
  [80, 24],
  [200, 50],
])(`every screen, at %i x %i, ${name}`, async (columns, rows) => {
  const terminal = openTerminal(columns, rows);
  await terminal.shows(/leader \d/, START_MS);
  for (const [key, content] of SCREENS) {
    terminal.press(key);
    await terminal.shows(content);
    expectWhole(terminal);
  }
  terminal.press("1");
  await terminal.shows(/^ID HOST +ROLE/m);
  const before = terminal.output.length;
  terminal.resize(columns + 20, rows + 5);
  await terminal.shows(new RegExp(`^aspen .{${columns}}.*\\(w\\)$`, "m"));
  const killed = await cluster.leader();
  await cluster.kill(killed);
  const tookMs = await terminal.shows(new RegExp(`leader (?!${killed})\\d`));
  console.log(`${columns}x${rows}: the new leader is shown after ${Math.round(tookMs)} ms`);
  expect(tookMs).toBeLessThan(NEW_LEADER_MS);
  expectWhole(terminal);
  // No frame clears the screen, which would flicker; a new size may do so once.
  expect(terminal.output.slice(before).split(/\u001b\[[0-3]?J/).length).toBeLessThanOrEqual(3);
  terminal.press("q");
  await terminal.shows(/^before\nexit code 0$/m);
});

test.skipIf(TMUX_PROBLEM !== undefined)(`hostile keys and values are shown escaped, ${name}`, async () => {
  const terminal = openTerminal(80, 24);
  await terminal.shows(/leader \d/, START_MS);
  terminal.type(":keys hostile/");
  terminal.press("Enter");
  await terminal.shows(/line\\nbreak\\ttab/);
  await terminal.shows(/漢字かな/);
  const { lines } = terminal;
  const separators = lines.slice(4, -1).map((line) => Array.from(line.slice(0, line.indexOf("│"))));
  // tmux counts columns itself: the wide characters have two.
  const wide = (characters: readonly string[]) =>
    characters.filter((character) => /[\u3000-\u9fff]|\p{Emoji_Presentation}/u.test(character)).length;
  expect(
    new Set(separators.map((characters) => characters.filter((one) => one !== "\u0301").length + wide(characters)))
      .size,
  ).toBe(1);
  expect(terminal.output).not.toContain("\u001b]0;owned");
  terminal.press("q");
  await terminal.shows(/exit code 0/);
});

test.skipIf(TMUX_PROBLEM !== undefined)(`keys, leases, queries and the log, ${name}`, async () => {
  const editor = join(cluster.directory, "editor.sh");
  await writeFile(editor, '#!/bin/sh\nsed -i "s/one/two/" "$1"\n');
  await chmod(editor, 0o700);
  const terminal = openTerminal(80, 24, { variables: { EDITOR: editor } });
  const act = async (keys: readonly string[], expected: RegExp): Promise<void> => {
    terminal.press(...keys);
    await terminal.shows(expected);
  };
  await terminal.shows(/leader \d/, START_MS);
  await act(["w"], /WRITES ALLOWED/);
  await act(["3"], /all keys .* revision/);
  await act(["n"], /Create a key/);
  terminal.type("tour/a");
  await act(["Enter", "o", "n", "e", "Enter", "Enter"], /Creates tour\/a with 3 bytes/);
  await act(["y"], /tour\/a is created/);
  terminal.type(":keys tour/a");
  await act(["Enter"], /^tour\/ .*1 here/m);
  await act(["e"], /saved/);
  await act(["f"], /Changes of tour\/a +waiting for a change/);
  await cluster.client.store.write({ kind: "set", key: "tour/a", value: new TextEncoder().encode("three") });
  await terminal.shows(/set +tour\/a = three/);
  await act(["Escape"], /│ three/);
  await act(["d"], /Deletes tour\/a if it is still as you see it/);
  await act(["y"], /tour\/a is deleted/);
  await act(["4"], /sql>/);
  terminal.type("SELECT count(*) AS keys FROM kv WHERE key LIKE 'hostile/%'");
  await act(["Enter"], /^keys\n6$/m);
  await act(["Escape", "5"], /Open watches/);
  await act(["n"], /Grant a lease/);
  await act(["Enter"], /Grants a lease of 10 min/);
  await act(["y"], /lease \d+ is granted/);
  await terminal.shows(/^\d+ +\d+ min/m);
  await act(["a"], /starts again/);
  await act(["x"], /Ends lease \d+/);
  await act(["y"], /has ended/);
  await act(["6"], /following/);
  await act(["g", "1", "Enter"], /^ *1 +0 +membership/m);
  await act(["7"], /^\d\d:\d\d:\d\d \d info /m);
  await act(["8"], /complete 1 \(/);
  await act(["u"], /Delete a tag/);
  await act(["Enter"], /Deletes the tag films\/1/);
  await act(["y"], /no key names it/);
  await act(["q"], /exit code 0/);
});

test.skipIf(TMUX_PROBLEM !== undefined)(`every change of the cluster, ${name}`, async () => {
  const [fourth, fifth] = [await cluster.startNode(4), await cluster.startNode(5)];
  const terminal = openTerminal(80, 24);
  const act = async (keys: readonly string[], expected: RegExp): Promise<void> => {
    terminal.press(...keys);
    await terminal.shows(expected, START_MS);
  };
  await terminal.shows(/leader \d/, START_MS);
  await act(["w"], /WRITES ALLOWED/);
  await act(["a"], /Add a learner/);
  terminal.type(fourth);
  await act(["Enter"], /Node 4 at .* becomes a learner/);
  await act(["y"], /^4 +\S+ +learner/m);
  await act(["End", "p"], /Node 4 \(.*\).* becomes a voter/);
  await act(["y"], /node 4 \(.*\) is a voter/);
  await act(["t"], /Node 4 \(.*\) at \S+ becomes the leader/);
  await act(["y"], /node 4 \(.*\) leads/);
  await act(["s"], /writes a copy of its state/);
  await act(["y"], /has a snapshot up to/);
  await act(["r"], /Replace node 4/);
  terminal.type(fifth);
  await act(["Enter"], /takes the vote of node 4/);
  await act(["4", "Enter"], /node 5 has replaced node 4 \(/);
  await terminal.shows(/^5 +\S+ +follower/m);
  await act(["End", "x"], /Node 5 \(.*\).* leaves the cluster/);
  await act(["5", "Enter"], /node 5 \(.*\) is no longer a member/);
  await act(["T"], /Issue a ticket/);
  await act(["Enter", "Enter", "Enter"], /gets read access to every key/);
  await act(["y"], /aspenclient/);
  await act(["Escape", "V"], /Revoke a ticket/);
  terminal.type(await cluster.client.issueTicket({ access: "read" }));
  await act(["Enter"], /refuses the ticket from now on/);
  await act(["y"], /the ticket is revoked/);
  await act(["S"], /Every member gets a new secret/);
  await act(["y"], /both secrets are valid/);
  await act(["S"], /retires the old one/);
  terminal.type("retire");
  await act(["Enter"], /The secret is replaced/);
  await act(["Escape"], /leader \d/);
  await act(["q"], /exit code 0/);
});

test.skipIf(TMUX_PROBLEM !== undefined)(`a new cluster, ${name}`, async () => {
  const { nodeFile, ticketFile } = await cluster.startStranger(1);
  const terminal = openTerminal(80, 24, { programArguments: ["--ticket-file", ticketFile] });
  await terminal.shows(/do not belong to a cluster yet/, START_MS);
  terminal.press("w", "i");
  await terminal.shows(/Create a cluster/);
  terminal.type(nodeFile);
  terminal.press("Enter");
  await terminal.shows(/Node 1 at \S+ becomes a new cluster/);
  terminal.press("y");
  await terminal.shows(/^1 +\S+ +leader/m, START_MS);
});
