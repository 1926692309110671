/**
 * Shows that the checks of the gate can fail. A small workspace with the configuration of this one breaks each rule
 * once, in a file of its own, and the tool must name the rule and the file. One run of a tool judges all of them.
 */
import { cpSync, globSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { stripVTControlCharacters } from "node:util";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { runCommand } from "../support/helpers/run-command.ts";
import { ROOT_DIRECTORY } from "../support/helpers/workspace.ts";

let root: string;

function createWorkspace(): void {
  root = mkdtempSync(join(tmpdir(), "aspen-gates-"));
  mkdirSync(join(root, "tools/checks"), { recursive: true });
  for (const name of [
    ".oxlintrc.json",
    ".dependency-cruiser.mjs",
    "tools/checks/client-layers.mjs",
    "tools/checks/cluster-layers.mjs",
    "tools/checks/lint-plugin.ts",
    "tools/checks/lint-rules",
    "tsconfig.base.json",
  ]) {
    cpSync(join(ROOT_DIRECTORY, name), join(root, name), { recursive: true });
  }
  write("package.json", JSON.stringify({ name: "gates", private: true, type: "module" }));
  for (const name of ["codec", "kv", "log-store", "ports", "raft"]) writePackage(name);
  for (const name of ["lmdb", "fast-check"]) writeDriver(name);
  symlinkSync(join(ROOT_DIRECTORY, "node_modules/@types"), join(root, "node_modules/@types"));
}

function removeWorkspace(): void {
  rmSync(root, { recursive: true });
}

function write(path: string, text: string): void {
  mkdirSync(dirname(join(root, path)), { recursive: true });
  writeFileSync(join(root, path), text);
}

function writePackage(name: string): void {
  const folder = `packages/${name}`;
  const exports = { ".": { "@aspenjs/source": "./src/index.ts", default: "./dist/index.js" } };
  const dependencies = { "@aspenjs/ports": "workspace:^", "@aspenjs/codec": "workspace:^", lmdb: "1.0.0" };
  write(`${folder}/package.json`, JSON.stringify({ name: `@aspenjs/${name}`, type: "module", exports, dependencies }));
  write(`${folder}/tsconfig.json`, JSON.stringify({ extends: "../../tsconfig.base.json", include: ["src"] }));
  write(`${folder}/src/index.ts`, 'export { noun } from "./noun.ts";\n');
  write(`${folder}/src/noun.ts`, `export const noun = "${name}";\n`);
  mkdirSync(join(root, "node_modules/@aspenjs"), { recursive: true });
  symlinkSync(join(root, folder), join(root, "node_modules/@aspenjs", name));
}

function writeDriver(name: string): void {
  write(`node_modules/${name}/package.json`, JSON.stringify({ name, version: "1.0.0", main: "index.js" }));
  write(`node_modules/${name}/index.js`, "exports.open = () => {};\n");
}

/** Rule, file, and the statement that breaks the rule there. */
const LAYER_BREACHES: readonly (readonly [rule: string, path: string, statement: string])[] = [
  ["layer-packages-raft", "raft/src/sibling.ts", 'import "@aspenjs/log-store";'],
  ["layer-packages-ports", "ports/src/upwards.ts", 'import type { noun as other } from "@aspenjs/codec";'],
  ["backends-know-no-keys", "raft/src/keys.ts", 'import "@aspenjs/kv";'],
  ["layer-unlisted", "mystery/src/noun.ts", 'import "@aspenjs/ports";'],
  ["cluster-layer-foundation", "cluster/src/foundation/upwards.ts", 'import type { Part } from "../node/part.ts";'],
  ["cluster-layer-membership-peers", "cluster/src/membership/peers/upwards.ts", 'import "../departure/part.ts";'],
  ["cluster-layer-features-time", "cluster/src/features/time/sibling.ts", 'import "../keys/part.ts";'],
  ["cluster-layer-unlisted", "cluster/src/mystery/noun.ts", "export {};"],
  ["cluster-layer-unlisted", "cluster/src/clients/mystery/noun.ts", "export {};"],
  ["cluster-limits-are-lowest", "cluster/src/limits.ts", 'import "./node/part.ts";'],
  ["cluster-content-is-wired-in-node", "cluster/src/default/blobs.ts", 'import "../content/blobs/part.ts";'],
  ["cluster-content-knows-no-features", "cluster/src/content/blobs/keys.ts", 'import "../../features/keys/part.ts";'],
  ["client-layer-calls", "client/src/calls/upwards.ts", 'import "../writes/sibling.ts";'],
  ["client-layer-writes", "client/src/writes/sibling.ts", 'import "../reads/part.ts";'],
  ["adapter-lmdb", "log-store/src/driver.ts", 'import "lmdb";'],
  ["entries-stay-light", "log-store/src/index.ts", 'import "./lmdb/store.ts";'],
  ["entries-open-no-socket", "raft/src/index.ts", 'import "node:net";'],
  ["codec-depends-on-nothing", "codec/src/driver.ts", 'import "lmdb";'],
  ["lmdb-is-loaded-when-needed", "log-store/src/segments/log.ts", 'import "../lmdb/index.ts";'],
  ["no-cycles", "raft/src/cycle.ts", 'import type { Verb } from "./verb.ts";'],
  ["no-own-index", "raft/src/own-index.ts", 'import "./index.ts";'],
  ["no-own-index", "raft/src/core/index.ts", 'import "@aspenjs/raft";'],
  ["no-deep-import", "raft/src/deep.ts", 'import "../../ports/src/noun.ts";'],
  ["no-deep-import", "raft/test/deep.test.ts", 'import "../../log-store/src/noun.ts";'],
  ["no-package-imports-tools", "raft/src/tool.ts", 'import "../../../tools/ports.ts";'],
  ["no-source-imports-test", "raft/src/test-import.ts", 'import "./noun.test.ts";'],
  ["tls-knows-no-libp2p", "transport/src/tls/link.ts", 'import "../libp2p/node.ts";'],
  ["raft-core-is-pure", "raft/src/core/impure.ts", 'import "node:fs";'],
  ["raft-core-knows-no-shell", "raft/src/core/step.ts", 'import "../node/shell.ts";'],
  ["cores-run-anywhere", "runtime/src/files.ts", 'import "node:fs";'],
  ["cores-run-anywhere", "docs-crdt/src/testing/cases.ts", 'import "node:assert/strict";'],
  ["contracts-are-pure", "kv/src/files.ts", 'import "node:fs";'],
  ["contracts-hash-nothing", "kv/src/hash.ts", 'import "../../runtime/src/crypto/index.ts";'],
  ["no-development-dependency-in-sources", "raft/src/development.ts", 'import "fast-check";'],
  ["resolvable", "raft/src/unresolved.ts", 'import "@aspenjs/ports/src/noun.ts";'],
];

describe("layers", () => {
  let report = "";
  beforeAll(async () => {
    createWorkspace();
    write("packages/raft/src/verb.ts", 'import type { Noun } from "./cycle.ts";\nexport type Verb = Noun;\n');
    write("packages/client/src/reads/part.ts", "export {};\n");
    write("tools/ports.ts", "export {};\n");
    write("packages/raft/src/noun.test.ts", "export {};\n");
    write("packages/transport/src/libp2p/node.ts", "export {};\n");
    write("packages/runtime/src/crypto/index.ts", "export {};\n");
    write("packages/raft/src/node/shell.ts", "export {};\n");
    write("packages/log-store/src/lmdb/store.ts", 'import { open } from "lmdb";\nexport const store = open;\n');
    write("packages/log-store/src/lmdb/index.ts", 'export { store } from "./store.ts";\n');
    write(
      "packages/raft/src/allowed.ts",
      'import { noun as port } from "@aspenjs/ports";\nexport const noun = port;\n',
    );
    write("packages/raft/test/allowed.test.ts", 'import "@aspenjs/log-store";\nimport "@aspenjs/raft";\n');
    for (const folder of ["node", "membership/departure", "features/keys", "content/blobs"]) {
      write(`packages/cluster/src/${folder}/part.ts`, "export type Part = string;\n");
    }
    for (const [, path, statement] of LAYER_BREACHES) {
      write(`packages/${path}`, `${statement}\nexport const noun = 1;\nexport type Noun = string;\n`);
    }
    const { output } = await runCommand("depcruise", ["--config", ".dependency-cruiser.mjs", "packages"], {
      cwd: root,
    });
    report = stripVTControlCharacters(output);
  });
  afterAll(removeWorkspace);

  test.each(LAYER_BREACHES)("%s: packages/%s must not say %s", (rule, path) => {
    expect(report).toContain(`error ${rule}: packages/${path}`);
  });

  test.each(["raft/src/allowed.ts", "raft/test/allowed.test.ts"])("%s keeps the rules", (path) => {
    expect(report).not.toContain(`: packages/${path}`);
  });
});

const FREE_TO_USE_TIME = ["log-store/src/lmdb/clock.ts", "raft/src/clock.test.ts"];

const LINT_BREACHES: readonly (readonly [rule: string, code: string])[] = [
  ["no-restricted-globals", "export const now = Date.now();"],
  ["no-restricted-globals", "export const now = () => new Date();"],
  ["no-restricted-globals", "export const now = performance.now();"],
  ["no-restricted-globals", "globalThis.setTimeout(() => {}, 1);"],
  ["no-restricted-globals", "setInterval(() => {}, 1);"],
  ["no-restricted-globals", "setImmediate(() => {});"],
  ["no-restricted-globals", "export const id = crypto.randomUUID();"],
  ["no-restricted-globals", "export const home = process.env.HOME;"],
  ["no-restricted-properties", "export const drawn = Math.random();"],
  ["no-restricted-properties", "export const { random } = Math;"],
  ["no-restricted-properties", "export const signal = AbortSignal.timeout(1);"],
  ["no-restricted-imports", 'import { randomBytes } from "node:crypto";\nexport { randomBytes };'],
  ["no-restricted-imports", 'export { randomBytes } from "@aspenjs/runtime/internal/crypto";'],
  ["no-restricted-imports", 'import "node:timers/promises";'],
  ["no-explicit-any", "export const value: any = 1;"],
  ["no-default-export", "export default 1;"],
  ["no-console", "console.log(1);"],
  ["ban-ts-comment", "// @ts-ignore\nexport const value = 1;"],
  ["no-warning-comments", "// oxlint-disable-next-line no-console\nexport const value = 1;"],
  ["no-warning-comments", "// TODO: later\nexport const value = 1;"],
  ["no-non-null-assertion", "export const first = (list: string[]) => list[0]!;"],
  ["max-lines", "export {};\n".repeat(501)],
  ["max-lines-per-function", `export function long(): void {\n${"  void 0;\n".repeat(70)}}`],
  ["no-floating-promises", "export function lose(work: () => Promise<void>): void {\n  work();\n}"],
  [
    "no-misused-promises",
    "export function lose(items: string[], work: (item: string) => Promise<void>): void {\n  items.forEach(work);\n}",
  ],
  ["await-thenable", "export async function wait(value: number): Promise<number> {\n  return await value;\n}"],
  ["no-unsafe-assignment", 'export const count: number = JSON.parse("1");'],
];

/** A file, its content, and the project's own lint rules that it breaks. */
type OwnRuleCase = readonly [path: string, code: string, rules: readonly string[]];

/** Puts each expression into a file of its own. */
const expressions = (name: string, texts: readonly string[], rules: readonly string[]): OwnRuleCase[] =>
  texts.map((text, index) => [`packages/raft/src/${name}-${index}.ts`, `export const text = ${text};`, rules]);

const OLD_PEER_CODE = `// Release 0.4.0 is an earlier release.
export const isOld = error.code === "invalid_request" && error.details.reason === "unknownRequest";`;

const OWN_RULE_CASES: readonly OwnRuleCase[] = [
  ...expressions(
    "silent-advice",
    [
      '"to join, start with an empty directory"',
      '"Keep one, and start the others with empty ones"',
      '"to start anew, remove its " + "data directory"',
      `\`Restore \${path} from a copy\``,
      `\`wipe \${path}\``,
      `\`\${problem}: \${isAlone ? "Empty it" : "wait"}\``,
      '["stop the node", ...(isAlone ? ["delete the volume"] : [])]',
      "'if they are lost for good, use \"aspen-node recover\"'",
      'new Command().summary("a").description("call deleteDocument").examples("b")',
      '[{ a: "delete the copy" }, { a: "all is lost" }]',
    ],
    ["destructive-advice"],
  ),
  ...expressions(
    "allowed-advice",
    ['["delete the copy", "its changes are lost"]', 'assert(isEmpty, "delete the copy")', '"aspen cluster remove"'],
    [],
  ),
  ...expressions(
    "release",
    [
      '"0.4.0"',
      "1 /* Since 0.10.2. */",
      '"runs an older release"',
      "1 /* Previous releases */",
      "1 // earlier\n// releases\n",
    ],
    ["no-release-names"],
  ),
  ...expressions(
    "old-peer",
    [
      'error.code === "invalid_request"',
      'AspenError.isCode(error, "invalid_request")',
      '["unsupported", "invalid_request"].includes(error.code)',
      '() => { switch (error.code) { case "invalid_request": } }',
    ],
    ["no-bare-invalid-request"],
  ),
  ...expressions(
    "old-peer-text",
    ['error.message.startsWith("not a request of this protocol")', 'error.details.reason === "unknownRequest"'],
    ["no-unknown-request-text"],
  ),
  ...expressions(
    "no-release",
    ['"/ip4/0.0.0.0/tcp/0 10.0.1.2 0.1.2.3"', 'new AspenError("invalid_request", "the key is empty")'],
    [],
  ),
  ["packages/raft/src/sqlite/migrations/old-format.ts", OLD_PEER_CODE, []],
  ["packages/raft/src/old-peer.test.ts", OLD_PEER_CODE, []],
  ["packages/raft/src/migrations/old-format.ts", OLD_PEER_CODE, []],
  ["packages/client/src/tracing/scope-version.ts", 'export const SCOPE_VERSION = "0.8.0";', []],
  ["apps/cli/src/exit-code.ts", 'export const isUsage = code === "invalid_request";', []],
  [
    "apps/node/src/program.ts",
    "// This listed file no longer tests the code.\nexport {};",
    ["no-bare-invalid-request"],
  ],
  ["packages/raft/src/fs/move.ts", 'import { rename as move } from "node:fs/promises";', ["no-plain-rename"]],
  ["apps/cli/src/move.ts", 'import { renameSync } from "node:fs";', ["no-plain-rename"]],
  ["packages/runtime/src/fs/durable-file.ts", 'import { rename } from "node:fs/promises";', []],
  ["apps/cli/src/help.ts", 'export const example = "aspen kv ls";', ["no-command-alias"]],
  ["packages/embedded/src/message.ts", 'export const text = "start another copy";', ["say-instance"]],
  ["packages/embedded/src/comment.ts", '// Returns "a" as a copy.\nexport const text = "a";', []],
];

describe("lint", () => {
  let report = "";
  beforeAll(async () => {
    createWorkspace();
    for (const [position, [, code]] of LINT_BREACHES.entries()) {
      write(`packages/raft/src/breach-${position}.ts`, `${code}\n`);
    }
    write("packages/raft/src/RaftNode.ts", "export const one = 1;\n");
    write("packages/raft/src/mock.test.ts", 'import { vi } from "vitest";\nvi.mock("node:fs");\n');
    write("packages/raft/src/testing/wait.ts", "setTimeout(() => {}, 1);\nexport const drawn = Math.random();\n");
    for (const path of ["codec/src/hex.ts", "codec/src/fs/hex.ts"]) {
      write(`packages/${path}`, 'export const bytes = Buffer.from("00", "hex");\n');
    }
    for (const path of FREE_TO_USE_TIME) {
      write(`packages/${path}`, "export const now = Date.now() + performance.now();\n");
    }
    for (const [path, code] of OWN_RULE_CASES) write(path, `${code}\n`);
    report = (await runCommand("oxlint", ["--config=.oxlintrc.json", "--format=unix", "."], { cwd: root })).output;
  });
  afterAll(removeWorkspace);

  /** Rules that the report names for this file. */
  function rulesBrokenBy(path: string): string[] {
    const lines = report.split("\n").filter((line) => line.startsWith(`packages/${path}:`));
    return lines.map((line) => /\((?<rule>[\w-]+)\)\]$/.exec(line)?.groups?.["rule"] ?? line);
  }

  test.each(LINT_BREACHES.map(([rule, code], position) => ({ rule, code, position })))(
    "$rule: $code",
    ({ rule, position }) => {
      expect(rulesBrokenBy(`raft/src/breach-${position}.ts`)).toContain(rule);
    },
  );

  test.each(OWN_RULE_CASES)("%s with %j breaks the project's rules %j", (path, _code, rules) => {
    const lines = report.split("\n").filter((line) => line.startsWith(`${path}:`));
    expect(lines.flatMap((line) => /aspen\(([\w-]+)\)\]$/.exec(line)?.[1] ?? [])).toEqual(rules);
  });

  test("filename-case: a file is named in kebab case", () => {
    expect(rulesBrokenBy("raft/src/RaftNode.ts")).toEqual(["filename-case"]);
  });

  test("a test replaces no module that other tests may have loaded before it", () => {
    expect(rulesBrokenBy("raft/src/mock.test.ts")).toEqual(["no-restricted-vi-methods"]);
  });

  test("an acceptance suite may wait for real time, but draws no random numbers of its own", () => {
    expect(rulesBrokenBy("raft/src/testing/wait.ts")).toEqual(["no-restricted-properties"]);
  });

  test("what a page loads uses no global of Node.js", () => {
    expect(["codec/src/hex.ts", "codec/src/fs/hex.ts"].map(rulesBrokenBy)).toEqual([["no-undef"], []]);
  });

  test.each(FREE_TO_USE_TIME)("time is free to use in %s", (path) => {
    expect(rulesBrokenBy(path)).toEqual([]);
  });
});

test("the type checker reads every source file, also those that no other one imports", async () => {
  const { output } = await runCommand("tsc", ["--listFilesOnly", "-p", "."], { cwd: ROOT_DIRECTORY });
  const checked = new Set(output.split("\n"));
  const sources = globSync("{apps,packages,tools,tools/*}/*/src/**/*.{ts,tsx}", { cwd: ROOT_DIRECTORY });
  const unchecked = sources.filter((path) => !path.includes(".test.") && !checked.has(join(ROOT_DIRECTORY, path)));
  expect(sources).toContain("apps/node/src/main.ts");
  expect(unchecked).toEqual([]);
});
