import { generateKeySync } from "node:crypto";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { encodeClientTicket, type ClientTicket } from "@aspenjs/protocol";
import { AspenError } from "@aspenjs/runtime";
import { afterAll, describe, expect, test, vi } from "vitest";
import { exportText } from "../../../../test/export-text.ts";
import { MemoryHost, textBytes } from "../../../../test/memory-host.ts";
import { limits } from "../../../limits.ts";
import { formatPart, PART_BYTES } from "./record-line.ts";

const directory = await mkdtemp(join(tmpdir(), "aspen-cli-"));
afterAll(() => rm(directory, { recursive: true }));

function ticket(fields: Partial<ClientTicket> = {}): string {
  const all = { id: "0".repeat(32), clusterId: "memory", addresses: ["/ip4/127.0.0.1/tcp/1"], keyPrefixes: [] };
  const key = generateKeySync("hmac", { length: 256 });
  return encodeClientTicket({ ...all, access: "write", expiresAtMs: undefined, ...fields }, key);
}

async function hostWith(text: string, variables: Record<string, string> = { ASPEN_TICKET: ticket() }) {
  await writeFile(join(directory, "in"), text);
  return new MemoryHost({ workingDirectory: directory, variables });
}

const A = '{"key":"a","value":"1"}\n';
const ETCD_A = '{"key":"YQ==","mod_revision":2,"value":"MQ=="}';
const etcd = (entries: string, rest: string): string => `{"header":{"cluster_id":1},"kvs":[${entries}]${rest}}\n`;
const PART = formatPart({ key: "b", byteLength: 2_000_000, offset: 0, value: new Uint8Array(PART_BYTES) });
const redis = (key: string, ttl: number): string =>
  `{"db":0,"key":"${key}","ttl":${ttl},"type":"string","value":"1"}\n`;

describe("the import writes nothing, and --dry-run gives the same reason", () => {
  test.each([
    ["a limit of etcd", etcd(ETCD_A, ',"more":true,"count":5731'), [], "1 of 5,731 keys"],
    ["a count as text", etcd(ETCD_A, ',"count":"2"'), [], "1 of 2 keys"],
    ["no count", etcd(ETCD_A, ',"more":true'), [], "--allow-partial"],
    ["only a count", '{"header":{"cluster_id":1},"count":4}', [], "0 of 4 keys"],
    ["only keys", etcd('{"key":"YQ==","mod_revision":2}', ',"count":1'), [], "--keys-only"],
    ["a cut dump of etcd", etcd(ETCD_A, "").slice(0, -3), [], "incomplete"],
    ["an error of etcd", '{"error":"permission denied","code":7}', ["--from", "etcd"], '"error"'],
    ["a failed export of Consul", "", ["--from", "consul"], "empty"],
    ["a cut export of Consul", '[{"key":"a","flags":0,"value":"MQ=="},', [], "incomplete"],
    ["a cut line", `${A}{"key":"b","value":"{\\"c\\":1}`, [], "incomplete"],
    ["a cut line with a line end", `${A}{"key":"b","va\n`, [], "incomplete"],
    ["a cut large value", `${A}${PART}\n`, [], "the rest of this value is missing"],
    ["a cut at a line end", A, ["--expect-keys", "2"], "incomplete: it has 1 keys"],
    ["a cut text of a table", 'key,value\na,1\nb,"2', [], "in:3: the file is incomplete"],
    ["a cut row", "key,value,note\na,1,x\nb,2", [], "in:3: the file is incomplete"],
    ["a shifted column", "key,value,\na,1,\nb,2,3\n", [], "double quotes"],
    ["two separators", "hosts,a;b\r\nlanguages,de;en\r\n", ["--columns", "1,2"], '--delimiter "," or --delimiter ";"'],
    ["a time to live beyond the limit", redis("a", 5) + redis("b", 1e12), [], "time to live"],
  ])("%s", async (_name, text, words, reason) => {
    const host = await hostWith(text);
    for (const mode of [["--dry-run"], []]) {
      const run = await host.run("kv", "import", "in", "--batch", "1", ...words, ...mode);
      expect(run).toMatchObject({ exitCode: 1, errors: expect.stringContaining(reason) });
    }
    expect((await host.run("kv", "export")).output).toBe(exportText());
  });

  test("a key that the ticket does not reach", async () => {
    const variables = { ASPEN_TICKET: ticket({ keyPrefixes: ["a"] }) };
    const host = await hostWith(`${A}{"key":"b","value":"2"}\n`, variables);
    const reason = 'in:2: the ticket does not reach the key "b"';
    expect((await host.run("kv", "import", "in", "--dry-run")).errors).toContain(reason);
    const run = await host.run("kv", "import", "in");
    expect(run).toMatchObject({ exitCode: 1, errors: expect.stringContaining(`aspen: forbidden: ${reason}`) });
    expect((await host.run("kv", "export")).output).toBe(exportText());
  });
});

test.each([
  [{ access: "read" }, "write access"],
  [{ expiresAtMs: 1 }, "expired"],
] as const)("--dry-run refuses a ticket with %j, without a cluster", async (fields, reason) => {
  const host = await hostWith(A, { ASPEN_TICKET: ticket(fields) });
  const run = await host.run("kv", "import", "in", "--dry-run");
  expect(run).toMatchObject({ exitCode: 1, errors: expect.stringContaining(reason) });
  expect(host.connections).toEqual([]);
});

test("--dry-run names repeated and expired keys, and says that it has no ticket to check", async () => {
  const host = await hostWith(redis("a", -1) + redis("b", 0) + redis("a", -1), {});
  const run = await host.run("kv", "import", "in", "--dry-run", "-o", "json");
  expect(JSON.parse(run.output)).toMatchObject({ pairs: 2, repeated: 1, expired: 1, problems: [] });
  expect(run.errors).toMatch(/no ticket.*"a", in the lines 1 and 3.*time to live had ended: 1 key/s);
});

test.each([
  [etcd(ETCD_A, ',"more":true,"count":2'), ["--allow-partial"]],
  [A, ["--expect-keys", "1"]],
  ["a\t1\n", ["--columns", "1,2", "--delimiter", "tab"]],
  ["key,value\na,1\n", ["--columns", "1,2", "--header-line", "1"]],
])("%j is imported with %j", async (text, words) => {
  const host = await hostWith(text);
  expect(await host.run("kv", "import", "in", ...words)).toMatchObject({ exitCode: 0, errors: "" });
  expect((await host.run("kv", "export")).output).toBe(exportText(A));
});

test("a dump of etcd without values empties no key, also through a pipe", async () => {
  const host = new MemoryHost({ input: [textBytes(etcd('{"key":"YQ==","mod_revision":2}', ""))] });
  await host.run("kv", "put", "a", "1");
  expect(await host.run("kv", "import", "-")).toMatchObject({ exitCode: 1 });
  expect((await host.run("kv", "export")).output).toBe(exportText(A));
});

test("an export that fails between two pages is not taken for a whole one", async () => {
  const host: MemoryHost = new MemoryHost({ connect: async () => client });
  const client = host.client();
  for (let number = 0; number <= limits.exportPageEntries; number += 1) {
    await host.store.write({ kind: "set", key: `k${number}`, value: textBytes("{}") });
  }
  const { store } = client;
  const scan = store.scan.bind(store);
  vi.spyOn(store, "scan").mockImplementation((request) =>
    request.continuation === undefined ? scan(request) : Promise.reject(new AspenError("unavailable", "no quorum")),
  );
  const { exitCode, outputBytes } = await host.run("kv", "export");
  expect(exitCode).toBe(4);
  const run = await new MemoryHost({ input: [outputBytes] }).run("kv", "import", "-");
  expect(run).toMatchObject({ exitCode: 1, errors: expect.stringContaining("incomplete") });
});

test.each(["", " \n"])("a file with only %j is refused, unless no keys are expected", async (text) => {
  const host = await hostWith(text);
  const refusal = { exitCode: 1, errors: expect.stringContaining("the file is empty") };
  expect(await host.run("kv", "import", "in")).toMatchObject(refusal);
  expect(await new MemoryHost({ input: [Buffer.from(text)] }).run("kv", "import", "-")).toMatchObject(refusal);
  expect(await host.run("kv", "import", "in", "--expect-keys", "0")).toMatchObject({ exitCode: 0 });
});

test("a whole export without keys is imported, with a warning", async () => {
  const run = await (await hostWith(exportText())).run("kv", "import", "in");
  expect(run).toMatchObject({ exitCode: 0, errors: expect.stringContaining("no keys") });
});
