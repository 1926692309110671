import { globSync } from "node:fs";
import { basename, join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import type { AnyTarget } from "./target.ts";

export const ROOT_DIRECTORY = fileURLToPath(new URL("../../../../", import.meta.url));

const SUFFIX = ".fuzz.ts";
const TARGET_FILES = `{packages,apps}/*/test/fuzz/*${SUFFIX}`;

/** Where a fuzz target is. This is known without loading it, because coverage must be started before that. */
export interface TargetPlace {
  /** The package and the file's name, such as `raft/message`. */
  readonly name: string;
  /** The target's file, relative to the repository's root. */
  readonly file: string;
  /** The package that owns it: `packages/raft`. */
  readonly folder: string;
}

export function targetPlaces(): readonly TargetPlace[] {
  return globSync(TARGET_FILES, { cwd: ROOT_DIRECTORY })
    .map((file) => file.replaceAll("\\", "/"))
    .sort()
    .map((file) => {
      const [group = "", owner = ""] = file.split("/");
      return { name: `${owner}/${basename(file, SUFFIX)}`, file, folder: `${group}/${owner}` };
    });
}

export async function loadTarget({ name, file }: TargetPlace): Promise<AnyTarget> {
  const module = (await import(/* @vite-ignore */ pathToFileURL(join(ROOT_DIRECTORY, file)).href)) as {
    readonly target?: AnyTarget;
  };
  if (module.target === undefined) throw new Error(`${file} exports no target`);
  if (module.target.name !== name) throw new Error(`${file} calls itself ${module.target.name}, not ${name}`);
  return module.target;
}
