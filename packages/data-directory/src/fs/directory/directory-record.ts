/**
 * The part of `identity.json` that every release reads in the same way: the format version of the whole data directory
 * (identity, log and state). The version is in that file because a node reads it first, replaces it atomically, and
 * cannot start without it. So no directory has an identity but no version.
 */
import { AspenError } from "@aspenjs/runtime";
import { assertChecksum, withChecksum } from "@aspenjs/runtime/internal/fs";
import { dataPaths } from "../../data-paths.ts";
import { readPrivateFile, throwAsDamage } from "./private-file.ts";

/** The version that this release writes. `migrations/directory-versions.ts` describes the earlier ones. */
export const DIRECTORY_VERSION = 6;

/**
 * The file changes of a commit that may not be carried out yet. Paths are relative to the directory,
 * and use `/`.
 */
export interface PendingChanges {
  /** Files whose new content is still in the staging directory, or new directories. */
  readonly replaced: readonly string[];
  readonly removed: readonly string[];
}

export interface DirectoryRecord {
  readonly version: number;
  /** The file changes that an interrupted restore, recovery or upgrade still has to make. */
  readonly pending: PendingChanges | undefined;
  /** All other fields. Their meaning depends on the version. */
  readonly fields: Readonly<Record<string, unknown>>;
}

export function formatDirectoryRecord({ version, pending, fields }: DirectoryRecord): string {
  const checked = "checksum" in fields ? withChecksum(fields) : fields;
  return `${JSON.stringify({ version, ...checked, ...(pending === undefined ? {} : { pending }) }, undefined, 2)}\n`;
}

/**
 * Reads `identity.json`.
 * @returns `undefined` if the directory has no identity
 * @throws AspenError `corrupt`, `forbidden`
 */
export async function readDirectoryRecord(directory: string): Promise<DirectoryRecord | undefined> {
  const { identity } = dataPaths(directory);
  const text = await readPrivateFile(identity).catch((error: unknown) => throwAsDamage(identity, error));
  return text === undefined ? undefined : parseDirectoryRecord(identity, text);
}

/** Parses the text of a file as a JSON object. @throws AspenError `corrupt` */
export function parseJsonRecord(path: string, text: string): Record<string, unknown> {
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch (cause) {
    throw new AspenError("corrupt", `${path} is not JSON`, { cause });
  }
  if (!isRecord(value)) throw new AspenError("corrupt", `${path} holds no record`);
  return value;
}

/**
 * Parses `identity.json`, and verifies its checksum, its version and its pending paths.
 * @throws AspenError `corrupt`
 */
export function parseDirectoryRecord(path: string, text: string): DirectoryRecord {
  const value = parseJsonRecord(path, text);
  assertChecksum(path, value);
  const { version, pending, ...fields } = value;
  if (!Number.isSafeInteger(version) || Number(version) < 1) {
    throw new AspenError("corrupt", `${path} has no valid version`);
  }
  if (pending === undefined) return { version: Number(version), pending, fields };
  if (!isRecord(pending) || !isPathList(pending["replaced"]) || !isPathList(pending["removed"])) {
    throw new AspenError("corrupt", `${path} names files outside of the data directory for its upgrade`);
  }
  const { replaced, removed } = pending;
  return { version: Number(version), pending: { replaced, removed }, fields };
}

/** Whether a relative path is in normal form and stays inside the data directory. */
export function isPathWithin(path: string): boolean {
  const names = path.split("/");
  return names.every((name) => name !== "" && name !== "." && name !== ".." && !/[\\:\u0000]/.test(name));
}

function isPathList(value: unknown): value is readonly string[] {
  return Array.isArray(value) && value.every((path) => typeof path === "string" && isPathWithin(path));
}

function isRecord(value: unknown): value is Record<string, unknown> {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}
