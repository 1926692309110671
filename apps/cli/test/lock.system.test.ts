/** `aspen lock` as a process: signals, a terminal, and its own death. The tests share one node and a prefix ticket. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { shellWord } from "@aspenjs/operator/internal";
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from "vitest";
import { AspenProcess, isProcessRunning, MAIN } from "./aspen-process.ts";
import { UP_MS, UpDirectory } from "./up-directory.ts";

const WAIT = { timeout: 60_000, interval: 20 };

let directory: UpDirectory;
let ticket: string;

beforeAll(async () => {
  directory = await UpDirectory.create();
  await directory.start("--nodes", "1");
  ticket = (
    await directory.run("cluster", "ticket", "--access", "write", "--prefix", "app/", "-o", "raw")
  ).output.trim();
}, UP_MS);

afterAll(() => directory.remove(), UP_MS);

function lockWords(name: string, line: string): string[] {
  return ["lock", name, "--namespace", "app", "--ticket", ticket, "--", "sh", "-c", line];
}

function startLock(name: string, line: string): AspenProcess {
  const aspen = new AspenProcess(lockWords(name, line), { workingDirectory: directory.path, timeoutMs: UP_MS });
  onTestFinished(() => void aspen.child.kill("SIGKILL"));
  return aspen;
}

test("standard input and each signal reach the command", async () => {
  const traps = 'for name in INT HUP QUIT USR1; do trap "echo got $name" $name; done';
  // A signal would end a `seq` too, and the loop with it.
  const loop = 'i=0; while [ "$((i += 1))" -le 120 ]; do sleep 1 & wait; done';
  const aspen = startLock("signals", `${traps}; read line; echo "$line"; ${loop}`);
  aspen.child.stdin?.end("typed\n");
  await aspen.printed(/typed/);
  for (const name of ["INT", "HUP", "QUIT", "USR1"] as const) {
    aspen.signal(`SIG${name}`);
    await aspen.printed(new RegExp(`got ${name}`));
  }
  aspen.signal("SIGTERM");
  expect((await aspen.ended).exitCode).toBe(143);
});

test("the process group ends when aspen is killed", async () => {
  const aspen = startLock("killed", "trap '' TERM; sleep 120 & echo $!; wait");
  const pid = Number(await aspen.printed(/\d+\n/));
  aspen.signal("SIGKILL");
  await vi.waitUntil(() => !isProcessRunning(pid), WAIT);
});

test("a command reads the terminal, and gets its Ctrl-C", async () => {
  const words = lockWords("terminal", 'test -t 0 && echo ready; read line; echo "got $line"; exec sleep 120');
  const line = [process.execPath, "--conditions=@aspenjs/source", MAIN, ...words].map(shellWord).join(" ");
  const terminal = spawn("script", ["-qec", `exec ${line}`, "/dev/null"]);
  onTestFinished(() => void terminal.kill("SIGKILL"));
  let screen = "";
  terminal.stdout.setEncoding("utf8").on("data", (text: string) => (screen += text));
  await vi.waitFor(() => expect(screen).toContain("ready"), WAIT);
  terminal.stdin.write("hello\r");
  await vi.waitFor(() => expect(screen).toContain("got hello"), WAIT);
  terminal.stdin.write("\u0003");
  expect(await once(terminal, "exit")).toEqual([130, null]);
});

test("queues work under a prefix ticket, whose refusal names the option", async () => {
  const add = ["queue", "add", "q", "job", "--ticket", ticket];
  expect(await directory.run(...add)).toMatchObject({ exitCode: 1, errors: expect.stringContaining("--namespace") });
  expect((await directory.run(...add, "--namespace", "app")).exitCode).toBe(0);
  const scope = ["--ticket", ticket, "--prefix", "app/coordination/"];
  expect((await directory.run("queue", "ls", ...scope, "-o", "raw")).output).toBe("q\n");
  expect((await directory.run("queue", "work", "q", "--until-empty", ...scope, "--", "/bin/true")).exitCode).toBe(0);
  expect((await directory.run("queue", "ls", "q", ...scope, "-o", "raw")).output).toBe("");
});

test("a worker whose reader has gone stops, and its jobs keep their attempts", async () => {
  const scope = ["--ticket", ticket, "--namespace", "app"];
  await directory.run("queue", "add", "piped", "job", "--attempts", "1", ...scope);
  const words = ["queue", "work", "piped", "--until-empty", ...scope, "--", "yes"];
  const line = [process.execPath, "--conditions=@aspenjs/source", MAIN, ...words].map(shellWord).join(" ");
  await once(spawn("sh", ["-c", `${line} | head -n 1`], { stdio: "ignore" }), "exit");
  const { output } = await directory.run("queue", "ls", "piped", ...scope, "-o", "json");
  expect(JSON.parse(output)).toMatchObject({ jobs: [{ state: "waiting", attempts: 0 }] });
});
