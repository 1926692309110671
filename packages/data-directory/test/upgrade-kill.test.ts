import { cpSync, readFileSync } from "node:fs";
import { cp, mkdir, mkdtemp, readdir, readFile, rm, writeFile } from "node:fs/promises";
import type * as FileSystem from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { withSlashes } from "@aspenjs/helpers/windows";
import { SILENT_LOGGER, type LogFields, type Logger } from "@aspenjs/runtime";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { upgradeDirectory } from "../src/fs/upgrade/directory-upgrade.ts";
import type { UpgradeStep } from "../src/fs/upgrade/upgrade-step.ts";

/** Called before every call that changes files. */
const disk = vi.hoisted(() => ({ onChange: undefined as (() => void) | undefined }));

vi.mock("node:fs/promises", async (importOriginal) => {
  const original = await importOriginal<typeof FileSystem>();
  const observed = Object.fromEntries(
    (["mkdir", "open", "rename", "rm", "writeFile"] as const).map((name) => [
      name,
      (...given: unknown[]) => {
        disk.onChange?.();
        return (original[name] as (...args: unknown[]) => unknown)(...given);
      },
    ]),
  );
  return { ...original, ...observed };
});

/** Replaces one file, adds one in a new folder, removes one and a whole folder, and moves a field. */
const SPLIT_STATE: UpgradeStep = {
  name: "the state is split in two",
  prepare: async ({ directory, stagingDirectory, fields }) => {
    const whole = await readFile(join(directory, "state/data"), "utf8");
    await mkdir(join(stagingDirectory, "state/more"), { recursive: true });
    await writeFile(join(stagingDirectory, "state/data"), whole.slice(0, 4));
    await writeFile(join(stagingDirectory, "state/more/data"), whole.slice(4));
    const { name, ...others } = fields;
    const replaced = ["state/data", "state/more/data"];
    return { fields: { ...others, title: name }, replaced, removed: ["state/data-wal", "old"] };
  },
};
const RENAME_TITLE: UpgradeStep = {
  name: "titles are headings",
  prepare: async ({ fields: { title, ...others } }) => ({
    fields: { ...others, heading: title },
    replaced: [],
    removed: [],
  }),
};
const OLD = { "identity.json": 1, "old/a": "a", "old/b": "b", "state/data": "onlyonce", "state/data-wal": "tail" };
const NEW = { "identity.json": 2, "state/data": "only", "state/more/data": "once" };

let root: string;
let directory: string;

beforeEach(async () => {
  root = await mkdtemp(join(tmpdir(), "aspen-upgrade-"));
  directory = join(root, "data");
  for (const folder of ["old", "state"]) await mkdir(join(directory, folder), { recursive: true });
  for (const [path, text] of Object.entries(OLD)) await writeFile(join(directory, path), String(text), { mode: 0o600 });
  const identity = JSON.stringify({ version: 1, name: "x", kept: [1] });
  await writeFile(join(directory, "identity.json"), identity);
});

afterEach(async () => {
  disk.onChange = undefined;
  await rm(root, { recursive: true });
});

/** The text of every file, and the version in place of the identity. Leaves out what an upgrade has staged. */
async function contentOf(folder: string): Promise<Readonly<Record<string, string | number>>> {
  const files = await readdir(folder, { recursive: true, withFileTypes: true });
  const paths = files.filter((file) => file.isFile()).map((file) => join(file.parentPath, file.name));
  const contents = paths.toSorted().flatMap((path): readonly (readonly [string, string | number])[] => {
    const name = withSlashes(path.slice(folder.length + 1));
    if (name.startsWith("upgrade/") || name === "identity.json.new") return [];
    const text = readFileSync(path, "utf8");
    return [[name, name === "identity.json" ? (JSON.parse(text) as { version: number }).version : text]];
  });
  return Object.fromEntries(contents);
}

/**
 * Upgrades the directory.
 * @returns copies from before each change, as a process that was killed there would leave it
 */
async function upgradeInSteps(upgraded: string): Promise<readonly string[]> {
  const instants: string[] = [];
  disk.onChange = () => {
    const copy = `${upgraded}-${instants.length}`;
    instants.push(copy);
    cpSync(upgraded, copy, { recursive: true });
  };
  await upgradeDirectory(upgraded, SILENT_LOGGER, [SPLIT_STATE]);
  disk.onChange = undefined;
  return instants;
}

test("KD1, KD2: an upgrade that is killed at any point has changed nothing, or is completed by the next start", async () => {
  const instants = await upgradeInSteps(directory);
  expect(await contentOf(directory)).toEqual(NEW);
  const seen = { old: 0, committed: 0 };
  for (const [position, instant] of instants.entries()) {
    const content = await contentOf(instant);
    if (content["identity.json"] === 1) {
      expect(content).toEqual(OLD);
      seen.old += 1;
    } else {
      seen.committed += 1;
    }
    // Some of the next starts are killed as well.
    const again = position % 16 === 0 ? await upgradeInSteps(instant) : [];
    for (const later of [instant, ...again]) {
      await upgradeDirectory(later, SILENT_LOGGER, [SPLIT_STATE]);
      expect(await contentOf(later), later).toEqual(NEW);
      expect(await readdir(later)).toEqual(["identity.json", "state"]);
      const identity = JSON.parse(await readFile(join(later, "identity.json"), "utf8")) as unknown;
      expect(identity).toEqual({ version: 2, title: "x", kept: [1] });
    }
  }
  expect(seen.old).toBeGreaterThan(8);
  expect(seen.committed).toBeGreaterThan(8);
});

test("several steps run in order, each once, and are logged by name", async () => {
  const steps: LogFields[] = [];
  const logger: Logger = { log: (_level, _message, fields) => void steps.push(fields ?? {}), child: () => logger };
  for (let start = 0; start < 2; start += 1) await upgradeDirectory(directory, logger, [SPLIT_STATE, RENAME_TITLE]);
  expect(steps).toEqual([
    { from: 1, to: 2, step: SPLIT_STATE.name },
    { from: 2, to: 3, step: RENAME_TITLE.name },
  ]);
  const identity = JSON.parse(await readFile(join(directory, "identity.json"), "utf8")) as unknown;
  expect(identity).toEqual({ version: 3, heading: "x", kept: [1] });
});

test("KD3: a directory of a later version is `unsupported` and not changed, also during its upgrade", async () => {
  const identity = join(directory, "identity.json");
  for (const pending of [undefined, { replaced: ["state/data"], removed: ["old"] }]) {
    await writeFile(identity, JSON.stringify({ version: 2, pending }));
    await cp(directory, join(root, "before"), { recursive: true });
    await expect(upgradeDirectory(directory, SILENT_LOGGER, [])).rejects.toMatchObject({ code: "unsupported" });
    expect(await contentOf(directory)).toEqual(await contentOf(join(root, "before")));
  }
});

test("an upgrade never changes files outside of the data directory", async () => {
  for (const path of ["../data/old", "/etc/passwd", "old/../../x", "", "old//a", "a\\b"]) {
    const pending = { replaced: [], removed: [path] };
    await writeFile(join(directory, "identity.json"), JSON.stringify({ version: 1, pending }));
    await expect(upgradeDirectory(directory, SILENT_LOGGER)).rejects.toMatchObject({ code: "corrupt" });
  }
  expect(await contentOf(directory)).toEqual(OLD);
});
