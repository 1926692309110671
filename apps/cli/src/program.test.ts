import { describe, expect, test } from "vitest";
import { MemoryHost } from "../test/memory-host.ts";

/** Finds all commands through the help of each group. */
async function commandPaths(path: readonly string[] = []): Promise<readonly (readonly string[])[]> {
  const { output } = await new MemoryHost().run(...path, "--help");
  const [, list = ""] = /^Commands:\n((?: {2}.*\n?)+)/m.exec(output) ?? [];
  const names = [...list.matchAll(/^ {2}([a-z][a-z-]*)/gm)]
    .map(([, name = ""]) => name)
    .filter((name) => name !== "help");
  const deeper = await Promise.all(names.map((name) => commandPaths([...path, name])));
  return [path, ...deeper.flat()];
}

test("descriptions use the whole width of the terminal", async () => {
  const { output } = await new MemoryHost().run("doc", "--help");
  const lines = output.split("\n\n")[1]?.split("\n") ?? [];
  expect(lines.length).toBeGreaterThan(2);
  for (const [position, line] of lines.slice(0, -1).entries()) {
    const nextWord = lines[position + 1]?.split(" ")[0];
    expect(`${line} ${nextWord}`.length).toBeGreaterThanOrEqual(100);
  }
});

test("every command has a help text with examples, which fits 80 columns", async () => {
  const paths = await commandPaths();
  expect(paths.map((path) => path.join(" "))).toEqual([
    "",
    "up",
    "tui",
    "kv",
    ...["get", "put", "del", "scan", "cas", "txn", "watch", "history", "import", "export"].map((name) => `kv ${name}`),
    "blob",
    ...["add", "get", "ls", "status", "tag", "untag", "rm", "gc", "verify", "ticket", "fetch"].map(
      (name) => `blob ${name}`,
    ),
    "doc",
    ...["create", "join", "set", "get", "del", "ls", "watch", "share", "revoke", "sync", "export", "rm"].map(
      (name) => `doc ${name}`,
    ),
    "peer-cluster",
    ...["add", "ls", "filter", "priority", "enable", "disable", "rm", "status"].map((name) => `peer-cluster ${name}`),
    "sql",
    "lease",
    ...["grant", "revoke", "keep-alive", "ttl", "ls"].map((name) => `lease ${name}`),
    "lock",
    "elect",
    "queue",
    ...["add", "work", "ls", "show", "workers", "retry"].map((name) => `queue ${name}`),
    ...["wake", "cancel", "rm", "clear", "pause", "resume", "schedules", "unschedule"].map((name) => `queue ${name}`),
    "service",
    "service ls",
    "log",
    "log tail",
    "cluster",
    ...["status", "members", "nodes", "init", "add-learner", "promote", "replace"].map((name) => `cluster ${name}`),
    ...["change-membership", "remove"].map((name) => `cluster ${name}`),
    ...["transfer-leader", "backup", "resume-writes", "snapshot", "metrics"].map((name) => `cluster ${name}`),
    ...["ticket", "rotate-secret"].map((name) => `cluster ${name}`),
    "backup",
    "backup ls",
    "backup verify",
    "health",
    "metrics",
    "doctor",
    "completion",
  ]);
  for (const path of paths) {
    const run = await new MemoryHost({ columns: 80 }).run(...path, "--help");
    expect(run).toMatchObject({ exitCode: 0, errors: "" });
    expect(run.output, path.join(" ")).toMatch(/Examples:\n( {2}#.*\n)* {2}aspen /);
    expect(run.output).not.toMatch(/.{81}/);
  }
});

describe("usage", () => {
  test.each([
    [[]],
    [["kv"]],
    [["nonsense"]],
    [["kv", "nonsense"]],
    [["kv", "get"]],
    [["kv", "get", "a", "--nonsense"]],
    [["kv", "get", "a", "-o", "xml"]],
    [["kv", "get", "a", "--deadline", "10"]],
    [["kv", "get", "a", "--deadline", "2h"]],
    [["kv", "get", "a", "--endpoint", "nowhere"]],
    [["kv", "get", "a", "--consistency", "eventual"]],
    [["kv", "get", "a", "--ticket", "x", "--ticket-file", "y"]],
    [["kv", "get", "a", "--ticket-file", "missing"]],
    [["kv", "scan", "--limit", "0"]],
    [["kv", "scan", "--count", "--all"]],
    [["kv", "put", "a", "b", "--lease", "1", "--ttl", "30s"]],
    [["kv", "put", "a", "b", "--lease", "0"]],
    [["kv", "put", "a", "b", "--ttl", "99ms"]],
    [["kv", "del"]],
    [["kv", "del", "a", "--prefix", "a"]],
    [["kv", "del", "--prefix", ""]],
    [["kv", "del", "--start", ""]],
    [["kv", "del", "--prefix", "a", "--end", "b"]],
    [["kv", "del", "--all", "--start", "a"]],
    [["kv", "del", "a", "--in-parts"]],
    [["kv", "del", "--all", "--in-parts", "--prev"]],
    [["kv", "txn", "surplus"]],
    [["kv", "txn"]],
    [["lease"]],
    [["lease", "grant"]],
    [["lease", "grant", "3661d"]],
    [["lease", "grant", "30s", "--id", "9007199254740992"]],
    [["lease", "revoke", "x"]],
    [["lease", "keep-alive", "0"]],
    [["lease", "ttl", "1e3"]],
    [["lease", "list", "surplus"]],
    [["lock"]],
    [["lock", "--", "true"]],
    [["lock", "a", "--"]],
    [["lock", "a", "echo", "b"]],
    [["lock", "a", "--no-wait", "--timeout", "1s"]],
    [["elect", "a", "b", "--listen"]],
    [["queue", "add", "a", "{broken"]],
    [["queue", "work", "a"]],
    [["queue", "retry", "a"]],
    [["queue", "rm", "a", "b", "--all"]],
    [["log"]],
    [["log", "tail", "surplus"]],
    [["log", "tail", "--from", "0"]],
    [["log", "tail", "--prefix"]],
    [["log", "tail", "--count", "x"]],
    [["log", "tail", "--progress", "5"]],
    [["up", "--nodes", "0"]],
    [["up", "--once", "--data", "x"]],
    [["doctor", "surplus"]],
    [["doctor", "--data", "nowhere"]],
    // Empty text is an unset variable of a shell.
    [["doctor", "--data", ""]],
    [["up", "--data", ""]],
    [["kv", "get", "a", "--ticket-file", ""]],
    [["kv", "import", ""]],
    [["kv", "export", "a", ""]],
    [["cluster", "init", "--secret-file", "", "--node-file", "n"]],
    [["cluster", "init", "--secret-file", "s", "--node-file", ""]],
    [["cluster", "init", "--secret-file", "s", "--node-file", "n", "--ticket-out", ""]],
    [["cluster", "ticket", "--secret-file", "", "--endpoint", "127.0.0.1:7600"]],
    [["cluster", "add-learner", "--node-file", ""]],
    [["cluster", "replace", "1", "--node-file", ""]],
  ])("%j is a usage error, and does not connect", async (words) => {
    const host = new MemoryHost();
    const run = await host.run(...words);
    expect(run).toMatchObject({ exitCode: 2, output: "" });
    expect(run.errors).not.toBe("");
    expect(host.connections).toEqual([]);
  });

  test("an error has its code and points to the help", async () => {
    expect((await new MemoryHost().run("kv", "get", "--limit", "3")).errors).toBe(
      `aspen: invalid_request: unknown option '--limit'\n(try "aspen kv get --help")\n`,
    );
  });

  test("an argument that starts with a dash is an error that names the way to pass it", async () => {
    const host = new MemoryHost();
    const { exitCode, errors } = await host.run("kv", "put", "name", "-x");
    expect(exitCode).toBe(2);
    expect(errors).toContain("unknown option '-x'; put -- before arguments that start with a dash\n");
    expect(await host.run("kv", "put", "--", "name", "-x")).toMatchObject({ exitCode: 0 });
  });

  test("without a ticket, the error lists all sources", async () => {
    const run = await new MemoryHost({ variables: {} }).run("kv", "get", "a");
    expect(run.exitCode).toBe(2);
    expect(run.errors).toMatch(/no ticket found: use --ticket .* ASPEN_TICKET.*--data-dir.*aspen up.*\.aspen\/ticket/);
  });
});

describe("words of other stores", () => {
  test.each([
    [["put", "user/1", "Ann"]],
    [["set", "user/1", "Ann"]],
    [["get", "user/1"]],
    [["-o", "json", "get", "user/", "--prefix"]],
    [["get", "--prefix", "user/", "--keys-only"]],
    [["ls"]],
    [["kv", "ls", "--prefix", "user/"]],
    [["keys", "user/"]],
    [["rm", "user/1"]],
    [["del", "user/", "--prefix"]],
    [["kv", "delete", "user/1"]],
    [["lease", "grant", "60"]],
    [["kv", "put", "a", "b", "--ttl", "60"]],
  ])("%j works", async (words) => {
    const host = new MemoryHost();
    await host.store.write({ kind: "set", key: "user/1", value: new Uint8Array() });
    expect(await host.run(...words)).toMatchObject({ exitCode: 0 });
  });

  test.each([
    [["member", "list"], "unknown command 'member'; use: aspen cluster members"],
    [["endpoint", "health"], "aspen health --cluster"],
    [["--endpoint", "127.0.0.1:1", "Incr", "a"], "aspen kv cas"],
    [["kv", "create", "a", "b"], "--expect-absent"],
    [["kv", "get", "-recurse", "a"], "unknown option '-recurse'; use: --prefix"],
    [["get", "a", "-w", "json"], "use: -o"],
  ])("%j is answered with the command", async (words, answer) => {
    const run = await new MemoryHost().run(...words);
    expect(run.exitCode).toBe(2);
    expect(run.errors).toContain(answer);
  });
});

test("--version prints the version of the package", async () => {
  expect((await new MemoryHost().run("--version")).output).toMatch(/^\d+\.\d+\.\d+\n$/);
});

test("a usage error does not repeat control characters", async () => {
  const { errors } = await new MemoryHost().run("kv", "\u001b[2J\u009b");
  expect(errors).not.toMatch(/[\u001b\u009b]/);
});
