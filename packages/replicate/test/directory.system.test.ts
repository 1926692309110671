import { execFileSync } from "node:child_process";
import { mkdir, mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { replicate } from "../src/index.ts";
import { freePorts } from "@aspenjs/helpers/free-ports";
import { COUNTER } from "./memory-group.ts";

const root = await mkdtemp(join(tmpdir(), "aspen-replicate-"));
afterAll(() => rm(root, { recursive: true }));
const secret = "ab".repeat(32);

async function used(name: string): Promise<string> {
  const directory = join(root, name);
  const counter = await replicate(COUNTER, { directory });
  await counter.submit(2);
  await counter[Symbol.asyncDispose]();
  return directory;
}

test("git stages nothing of a directory", async () => {
  await used("repository/data");
  const options = { cwd: join(root, "repository"), encoding: "utf8" } as const;
  execFileSync("git", ["init", "-q"], options);
  expect(execFileSync("git", ["ls-files", "-o", "--exclude-standard"], options)).toBe("");
});

test("a node alone keeps its state, and its directory to itself", async () => {
  const directory = await used("alone");
  const counter = await replicate({ ...COUNTER, initial: 50 }, { directory });
  expect(await counter.submit(3)).toBe(5);
  await expect(replicate(COUNTER, { directory })).rejects.toMatchObject({ code: "conflict" });
  for (const call of [
    () => counter.submit(new Map() as never),
    () => counter.submit(1, { id: 7 as never }),
    () => counter.submit(1, { timeout: 5 } as never),
    () => counter.submit(1, { deadlineMs: Number.NaN }),
    () => counter.read("count" as never),
  ]) {
    await expect(call()).rejects.toMatchObject({ code: "invalid_request" });
  }
  await counter.close();
  const grown = { directory, listen: "127.0.0.1:1", peers: ["127.0.0.1:1"], secret };
  await expect(replicate(COUNTER, grown)).rejects.toThrow("was first started without peers");
});

test("a damaged, incomplete, newer or foreign directory is refused", async () => {
  const directory = await used("damaged");
  const refusal = () => replicate(COUNTER, { directory }).catch(({ code, message }) => `${code}: ${message}`);
  const snapshot = await readFile(join(directory, "snapshot"));
  await writeFile(join(directory, "snapshot"), snapshot.with(-3, (snapshot.at(-3) ?? 0) ^ 1));
  expect(await refusal()).toMatch(/^corrupt: the snapshot is damaged: its checksum.*Restore/);
  await rm(join(directory, "snapshot"));
  await rm(join(directory, "log"), { recursive: true });
  expect(await refusal()).toMatch(/^corrupt: .*must exist/);
  await writeFile(join(directory, "replicate.json"), '{ "format": 2 }');
  expect(await refusal()).toMatch(/^unsupported: .*format 2/);
  await rm(join(directory, "replicate.json"));
  await mkdir(join(directory, "log"));
  expect(await refusal()).toMatch(/^corrupt: .*has lost replicate.json/);
  await writeFile(join(directory, "identity.json"), "{}");
  expect(await refusal()).toMatch(/^invalid_request: .*key-value store/);
});

test.each([
  [{ ...COUNTER, initial: new Map() }, {}, "state is an instance of Map"],
  [{ ...COUNTER, initial: new Map(), save: JSON.stringify, load: JSON.parse }, {}, "differs from the state"],
  [{ ...COUNTER, save: String }, {}, "both save and load"],
  [{ ...COUNTER, apply: async () => {} }, {}, "must be synchronous"],
  [COUNTER, { dir: "data" }, "options.dir is not supported here: the fields are"],
  [COUNTER, { listen: "127.0.0.1:1", secret }, "need peers"],
  [COUNTER, { listen: "127.0.0.1:1", peers: ["127.0.0.1:1"] }, "need a secret"],
  [COUNTER, { listen: "127.0.0.1:1", peers: ["localhost"], secret }, "is not an address"],
])("mistake %# in the arguments is refused at once", async (machine, options, text) => {
  await expect(replicate(machine as never, { directory: join(root, "never"), ...options })).rejects.toMatchObject({
    code: "invalid_request",
    message: expect.stringContaining(text),
  });
});

test("three nodes find each other by host name, and one whose port is taken says so", async () => {
  const ports = await freePorts(3);
  const peers = ports.map((port) => `localhost:${port}`);
  const start = (port: number) =>
    replicate(COUNTER, { directory: join(root, `${port}`), listen: `127.0.0.1:${port}`, peers, secret });
  const [first = 0] = ports;
  const server = createServer();
  await new Promise<void>((resolve) => server.listen(first, "127.0.0.1", resolve));
  await expect(start(first)).rejects.toThrow("use a free port");
  await new Promise((resolve) => server.close(resolve));
  const nodes = await Promise.all(ports.map(start));
  expect((await Promise.all(nodes.map((node) => node.submit(1)))).sort((left, right) => left - right)).toEqual([
    1, 2, 3,
  ]);
  await Promise.all(nodes.map((node) => node.close()));
}, 60_000);

test.each(["busy", "idle"])("a node that is %s stops when its directory is removed", async (name) => {
  const directory = join(root, name);
  const { promise: failure, resolve: onError } = Promise.withResolvers();
  await using counter = await replicate(COUNTER, { directory, onError });
  await counter.submit(1);
  await rm(directory, { recursive: true });
  const gone = { code: "conflict", message: expect.stringContaining(`${directory} is gone`) };
  if (name === "idle") await failure;
  await expect(counter.submit(1)).rejects.toMatchObject(gone);
  expect(await failure).toMatchObject(gone);
});
