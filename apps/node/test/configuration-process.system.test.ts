import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { NodeProgram } from "./node-program.ts";

const SECRET = "00112233".repeat(8);

let directory = "";

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), "aspen-configuration-"));
});

afterEach(async () => {
  await rm(directory, { recursive: true });
});

test("a node starts with its configuration file, and warns about misspelled variables", async () => {
  const file = 'data-dir = "data"\nlisten = ["/ip4/127.0.0.1/tcp/0"]\nnode-id = 7\n[raft]\nheartbeat-ms = 50\n';
  await writeFile(join(directory, "aspen.toml"), file);
  const variables = { ASPEN_SECRET: SECRET, ASPEN_NODE_ID: "8", ASPEN_LOG_LEVL: "debug", ASPEN_TICKET: "for clients" };
  const program = new NodeProgram(["--config", "aspen.toml"], directory, variables);
  const record = await program.listening(join(directory, "data/node.json"));
  expect(record).toMatchObject({ nodeId: "7", addresses: [expect.stringContaining("/ip4/127.0.0.1/tcp/")] });
  program.child.kill("SIGTERM");
  const { exitCode, output, errors } = await program.ended;
  expect([exitCode, output]).toEqual([0, ""]);
  expect(errors).toContain("this node belongs to no cluster yet; create one with");
  expect(errors).toContain("ASPEN_LOG_LEVL is not a setting; did you mean ASPEN_LOG_LEVEL?");
  expect(errors).not.toContain("ASPEN_TICKET");
  expect(errors).not.toContain(SECRET);
  // No secret is created if one is given.
  await expect(readFile(join(directory, "data/cluster.secret"))).rejects.toThrow("ENOENT");
});

test("--print-config prints the configuration with its origins, and starts nothing", async () => {
  await writeFile(join(directory, "aspen.toml"), 'data-dir = "data"\nlog-level = "info"\n');
  const variables = { ASPEN_CONFIG: "aspen.toml", ASPEN_SECRET: SECRET, ASPEN_LOG_LEVEL: "warn" };
  const { output, ...end } = await new NodeProgram(["--print-config", "--node-id", "7"], directory, variables).ended;
  expect(end).toEqual({ exitCode: 0, errors: "" });
  expect(output).toMatch(/^data-dir += "data" +# aspen.toml:1:1$/m);
  expect(output).toMatch(/^log-level += "info" +# aspen.toml:2:1$/m);
  expect(output).toMatch(/^node-id += 7 +# --node-id$/m);
  expect(output).not.toContain(SECRET);
  await expect(readFile(join(directory, "data/identity.json"))).rejects.toThrow("ENOENT");
});

test("--version prints the release", async () => {
  const { version } = createRequire(import.meta.url)("../package.json") as { readonly version: string };
  const end = await new NodeProgram(["--version"], directory).ended;
  expect(end).toEqual({ exitCode: 0, output: `${version}\n`, errors: "" });
});

test("a client ticket in the place of a join ticket is named as such", async () => {
  await writeFile(join(directory, "ticket"), "aspenclientraab\n");
  const { exitCode, errors } = await new NodeProgram(["--join-ticket-file", "ticket"], directory).ended;
  expect(exitCode).toBe(2);
  expect(errors).toContain(
    'ticket has a client ticket; a node needs a join ticket, from "aspen cluster ticket --join"',
  );
});

test("a join ticket is also taken from a variable", async () => {
  const { exitCode, errors } = await new NodeProgram(["--join-ticket-file", "env:UNSET_TICKET"], directory).ended;
  expect([exitCode, errors]).toEqual([2, expect.stringContaining("variable UNSET_TICKET has no ticket")]);
});

test("configuration errors and unknown options exit with 2", async () => {
  await writeFile(join(directory, "aspen.toml"), "[raft]\nheartbeet-ms = 5\n");
  const invalid = new NodeProgram(["--config", "aspen.toml", "--node-id", "x"], directory);
  const unknown = new NodeProgram(["--heartbeet-ms", "5"], directory);
  const unsafe = new NodeProgram(["--\u001b[2J"], directory);
  expect(await invalid.ended).toEqual({
    exitCode: 2,
    output: "",
    errors:
      "aspen-node: invalid_request: the configuration has 2 errors\n" +
      "  aspen.toml:2:1: raft.heartbeet-ms is not a setting; did you mean heartbeat-ms?\n" +
      '  --node-id must be an integer from 1 to 2^53 - 1, not "x"\n',
  });
  const { exitCode, errors } = await unknown.ended;
  expect(exitCode).toBe(2);
  expect(errors).toContain("unknown option '--heartbeet-ms'\n(Did you mean --heartbeat-ms?)");
  expect((await unsafe.ended).errors).toContain("unknown option '--\\u001b[2J'");
});
