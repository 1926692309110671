/** A folder with a destination of backups, and the commands that an operator runs there. */
import { execFile } from "node:child_process";
import { existsSync } from "node:fs";
import { readdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { open } from "@aspenjs/embedded";
import { expect, onTestFinished } from "vitest";
import { createProgramFolder } from "../../../../../apps/node/test/node-program.ts";

export const PATIENT = { timeout: 60_000 };
const SECRET = "5e".repeat(32);
const ASPEN = fileURLToPath(new URL("../../../../../apps/cli/src/main.ts", import.meta.url));

export type Opened = Awaited<ReturnType<typeof open>>;

interface Ended {
  readonly exitCode: unknown;
  readonly output: string;
  readonly errors: string;
}

export async function operatorFolder() {
  const { root, start } = await createProgramFolder();
  const to = join(root, "backups");
  await writeFile(join(root, "secret"), SECRET, { mode: 0o600 });
  const openIn = async (name: string, options = {}): Promise<Opened> => {
    const aspen = await open({ directory: join(root, name), secret: SECRET, ...options });
    onTestFinished(() => aspen.close());
    return aspen;
  };
  const names = async (ending: string, directory = to): Promise<string[]> =>
    (existsSync(directory) ? await readdir(directory) : []).filter((name) => name.endsWith(ending)).sort();
  const aspen = (...words: string[]): Promise<Ended> =>
    new Promise((resolve) => {
      const all = ["--conditions=@aspenjs/source", ASPEN, ...words];
      execFile(process.execPath, all, { cwd: root }, (error, output, errors) =>
        resolve({ exitCode: error?.code ?? 0, output, errors }),
      );
    });
  let restoreCount = 0;
  /** Restores into a new directory. */
  const restore = async (...words: string[]) => {
    const directory = `restored-${(restoreCount += 1)}`;
    const ended = await start("restore", ...words, "--data-dir", directory, "--secret-file", "secret").ended;
    return { ...ended, directory };
  };
  /** Restores into a new directory, and returns the output and the keys. */
  const restored = async (...words: string[]) => {
    const { exitCode, output, errors, directory } = await restore(...words);
    expect(exitCode, errors).toBe(0);
    const opened = await openIn(directory);
    const keys = await keysOf(opened);
    await opened.close();
    return { output, keys };
  };
  return { root, to, start, openIn, names, aspen, restore, restored };
}

export async function keysOf(aspen: Opened): Promise<string[]> {
  const keys: string[] = [];
  const range = { kind: "prefix", prefix: "k/" } as const;
  for await (const { key } of aspen.scanAll({ range })) keys.push(key.slice("k/".length));
  return keys;
}

export async function backupsOf(aspen: Opened) {
  return (await aspen.checkState({ withDetails: true })).details?.backups;
}
