import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { limits } from "../limits.ts";
import { parseConfigFile, readConfigFile } from "./config-file.ts";

describe("reading", () => {
  let directory = "";

  beforeAll(async () => {
    directory = await mkdtemp(join(tmpdir(), "aspen-config-file-"));
  });

  afterAll(async () => {
    await rm(directory, { recursive: true });
  });

  async function read(content: string | Uint8Array) {
    const path = join(directory, "aspen.toml");
    await writeFile(path, content);
    const { settings, errors } = await readConfigFile(path, "--config");
    return { values: settings.map(({ value }) => value), errors: errors.map((text) => text.replace(path, "FILE")) };
  }

  test("byte order marks and Windows line ends are accepted", async () => {
    expect(await read("\uFEFFnode-id = 5\r\nlog-level = 'warn'\r\n")).toEqual({ values: [5, "warn"], errors: [] });
    expect(await read("")).toEqual({ values: [], errors: [] });
  });

  test("a file that is too large or not UTF-8 is rejected", async () => {
    const invalid = await read(Uint8Array.of(0x61, 0xff));
    expect(invalid.errors).toEqual(["FILE: the configuration file is not valid UTF-8"]);
    const comment = "#".repeat(limits.configFileBytesMax);
    expect(await read(comment)).toEqual({ values: [], errors: [] });
    expect((await read(`${comment}#`)).errors).toEqual(["FILE: the configuration file is larger than 65536 bytes"]);
  });

  test("the error for a missing file names the flag or variable", async () => {
    const { errors } = await readConfigFile(join(directory, "none.toml"), "ASPEN_CONFIG");
    expect(errors).toEqual([expect.stringMatching(/^ASPEN_CONFIG: cannot read the configuration file: ENOENT/)]);
  });
});

describe("parsing", () => {
  function errorsOf(text: string): readonly string[] {
    return parseConfigFile("aspen.toml", text).errors;
  }

  test("settings are read from every notation of TOML, with their positions", () => {
    const text = `data-dir = '/srv'
storage = { compaction-bytes = 1_000 }
limits.reads-max = 5

[raft]
"heartbeat-ms" = 0x10
`;
    const at = (line: number, column: number) => ({ kind: "file", path: "aspen.toml", line, column });
    expect(parseConfigFile("aspen.toml", text)).toEqual({
      settings: [
        { name: "dataDir", value: "/srv", origin: at(1, 1) },
        { name: "compactionBytes", value: 1_000, origin: at(2, 13) },
        { name: "readsMax", value: 5, origin: at(3, 1) },
        { name: "heartbeatMs", value: 16, origin: at(6, 1) },
      ],
      errors: [],
    });
  });

  const SECTIONS = "raft, storage, membership, discovery, observation, network, backups, limits";

  test.each([
    // Syntax.
    ["data-dir = /srv", "1:12: Unexpected character; put text in quotes"],
    ["data-dir =\nnode-id = 5", "1:11: a value is missing"],
    ["data-dir = '/srv'\ndata-dir = '/srv'", "2:1: Defining a key multiple times is invalid"],
    [`listen = ${"[".repeat(9_000)}${"]".repeat(9_000)}`, "1:1: lists or tables are nested too deeply"],
    // Names.
    ["data_dir = '/srv'", "1:1: data_dir is not a setting; did you mean data-dir?"],
    [
      "\n[raft]\nheartbeat-interval-ms = 5",
      "3:1: raft.heartbeat-interval-ms is not a setting; did you mean heartbeat-ms?",
    ],
    ["colour = 5", "1:1: colour is not a setting"],
    ["__proto__.a = 5", "1:1: __proto__.a is not a setting"],
    ["heartbeat-ms = 5", "1:1: heartbeat-ms must be in section [raft]"],
    ["[raft]\nnode-id = 5", "2:1: node-id must be before the first section"],
    ["[rafft]\nheartbeat-ms = 5", "1:2: rafft is not a section; did you mean [raft]?"],
    ["[__proto__]", `1:2: __proto__ is not a section; the sections are ${SECTIONS}`],
    ["[[raft]]\nheartbeat-ms = 5", "1:3: write the section as [raft]"],
    ["[raft.timing]\nheartbeat-ms = 5", `1:2: raft.timing is not a section; the sections are ${SECTIONS}`],
    // Values.
    ["[raft]\nheartbeat-ms = '5'", "2:16: heartbeat-ms must be an integer from 1 to 86400000, not '5'"],
    ["[raft]\nheartbeat-ms = 5.0", "2:16: heartbeat-ms must be an integer from 1 to 86400000, not 5.0"],
    ["node-id = 9007199254740993", "1:11: node-id must be an integer from 1 to 2^53 - 1, not 9007199254740993"],
    [
      "listen = '/ip4/1.2.3.4/tcp/1'",
      `1:10: listen must be a list such as ["/ip4/0.0.0.0/tcp/7600"], not '/ip4/1.2.3.4/tcp/1'`,
    ],
    ["data-dir = 1979-05-27", "1:12: data-dir must be a path, not 1979-05-27"],
    ["data-dir = { a = 1 }", "1:1: data-dir is a setting, not a section"],
    ["secret = '0123'", "1:1: secret is not allowed in the configuration file; use secret-file or ASPEN_SECRET"],
  ])("%j is rejected with its position", (text, error) => {
    expect(errorsOf(text)).toEqual([`aspen.toml:${error}`]);
  });

  test("all errors are reported at once", () => {
    expect(errorsOf("a = 1\nnode-id = 0\n[raft]\nb = 1")).toHaveLength(3);
  });

  test("the number of errors is bounded", () => {
    const text = Array.from({ length: 5_000 }, (_, index) => `listen${index} = 1`).join("\n");
    const { length } = errorsOf(text);
    expect(length).toBeGreaterThan(30);
    expect(length).toBeLessThan(1_000);
  });
});
