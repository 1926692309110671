/** Inputs that once failed, one file each, next to their target. They are part of the source. */
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import type { TargetPlace } from "./discovery.ts";
import { ROOT_DIRECTORY } from "./discovery.ts";
import type { Finding } from "./finding.ts";

const FILE_BYTES_MAX = 65_536;

export interface Regression {
  /** The file of the input, relative to the repository's root. */
  readonly file: string;
  readonly bytes: Uint8Array;
}

export function regressionsOf(place: TargetPlace): readonly Regression[] {
  const folder = folderOf(place);
  if (!existsSync(join(ROOT_DIRECTORY, folder))) return [];
  return readdirSync(join(ROOT_DIRECTORY, folder))
    .sort()
    .map((name) => {
      const file = `${folder}/${name}`;
      return { file, bytes: new Uint8Array(readFileSync(join(ROOT_DIRECTORY, file))) };
    });
}

/**
 * Writes the input to a file, named by the kind of finding and a hash of the bytes. A large input is not kept, and
 * `undefined` is returned, because every run generates the full-size inputs again (extremes.ts).
 */
export function keepRegression(place: TargetPlace, { kind, input }: Finding): string | undefined {
  if (input.byteLength > FILE_BYTES_MAX) return undefined;
  const digest = createHash("sha256").update(input).digest("hex").slice(0, 12);
  const file = `${folderOf(place)}/${kind}-${digest}.bin`;
  mkdirSync(dirname(join(ROOT_DIRECTORY, file)), { recursive: true });
  writeFileSync(join(ROOT_DIRECTORY, file), input);
  return file;
}

function folderOf({ folder, name }: TargetPlace): string {
  return `${folder}/test/fuzz/corpus/${name.slice(name.indexOf("/") + 1)}`;
}
