import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { runCommand } from "../../support/helpers/run-command.ts";

const PEERS = { a: {}, b: { "@aspenjs/a": "1.0.0", lmdb: "2.0.0", host: "^3.0.0" }, c: { "@aspenjs/b": "1.0.0" } };
const [a, b, c] = Object.keys(PEERS).map((name) => `./aspen-packages/aspenjs-${name}-1.0.0.tgz`);

test.each<[string[], Record<string, object>, number, string]>([
  [["c"], {}, 0, `npm install ${a} ${b} ${c}\n`],
  [["@aspenjs/b"], { "pnpm-lock.yaml": {} }, 0, `pnpm add ${a} ${b} lmdb@2.0.0\n`],
  [["a"], { "package.json": { dependencies: { "@aspenjs/b": "file:old.tgz" } } }, 0, `npm install ${a} ${b}\n`],
  [["b"], { "package.json": { dependencies: { lmdb: "^1.0.0" } } }, 0, `npm install ${a} ${b}\n`],
  [["a"], { "yarn.lock": {} }, 0, "yarn add ./aspen-packages/aspenjs-a-1.0.0-"],
  [["a", "--out", "taken"], { taken: {} }, 1, "aspen-pack: EEXIST"],
  [["b/segments"], {}, 0, `npm install ${a} ${b}\n`],
  [["b/segments", "@aspenjs/b/lmdb"], {}, 0, `npm install ${a} ${b} lmdb@2.0.0\n`],
  [["b/segment"], {}, 2, "@aspenjs/b has no entry point segment"],
  [["a", "d"], {}, 2, "there is no package @aspenjs/d"],
  [[], {}, 2, "Names: a, b, c"],
])("aspen-pack %j next to %j", async (words, files, exitCode, printed) => {
  const cwd = mkdtempSync(join(tmpdir(), "aspen pack-"));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  const manifests = Object.entries(PEERS).map(([name, peerDependencies]): [string, object] => [
    `built/@aspenjs/${name}/package.json`,
    { name: `@aspenjs/${name}`, version: "1.0.0", peerDependencies, exports: { "./lmdb": "", "./segments": "" } },
  ]);
  for (const [path, content] of [...manifests, ...Object.entries({ "package-lock.json": {}, ...files })]) {
    mkdirSync(dirname(join(cwd, path)), { recursive: true });
    writeFileSync(join(cwd, path), JSON.stringify(content));
  }
  const module = new URL("../pack.ts", import.meta.url).href;
  writeFileSync(join(cwd, "pack.mjs"), `import { runPack } from "${module}"; runPack("built", true);`);
  const outcome = await runCommand(process.execPath, ["pack.mjs", ...words], { cwd });
  expect(outcome.output).toContain(printed);
  const first = /\S+\.tgz/.exec(outcome.output)?.[0] ?? "aspen-packages";
  expect([outcome.exitCode, existsSync(join(cwd, first))]).toEqual([exitCode, exitCode === 0]);
});
