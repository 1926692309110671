/**
 * A part of a node is foreign if the user's own code stores it (`withLogStore` and `withStateMachine` of `NodeBuilder`,
 * or `logStore` of a module of backends). The offline tools cannot read such a part, and must not take it for
 * lost.
 *
 * A marker file, such as `log.foreign`, records each foreign part. A field of `identity.json` would not do: a
 * recovery needs this fact even if the identity is lost, and a release that does not know the field would drop it when
 * it rewrites that file. A marker is empty, except that `log.foreign` gets a line when the log gets its first content.
 */
import { stat } from "node:fs/promises";
import { join } from "node:path";
import { AspenError } from "@aspenjs/runtime";
import { ifPresent, isPresent, replaceFile, rm, syncDirectory } from "@aspenjs/runtime/internal/fs";
import { dataPaths, type DataPaths } from "../../data-paths.ts";
import { isEmptyLog, logFileNames, openNodeLog, type NodeLogOptions } from "./node-log.ts";

export type ForeignPart = "log" | "state";
type PartPaths = Pick<DataPaths, ForeignPart>;

const PARTS: readonly ForeignPart[] = ["log", "state"];
const NAMES = { log: "a log store", state: "a state machine" } as const;

export function markerOf(paths: PartPaths, part: ForeignPart): string {
  return `${paths[part]}.foreign`;
}

export async function readForeignParts(paths: PartPaths): Promise<readonly ForeignPart[]> {
  const marks = await Promise.all(PARTS.map((part) => isPresent(markerOf(paths, part))));
  return PARTS.filter((_, position) => marks[position] === true);
}

/** Records who stores a part. Call it after the node has accepted the part, so that a refused start records nothing. */
export async function recordPart(directory: string, part: ForeignPart, isForeign: boolean): Promise<void> {
  const marker = markerOf(dataPaths(directory), part);
  if ((await isPresent(marker)) === isForeign) return;
  if (isForeign) return replaceFile(marker, "");
  await rm(marker);
  await syncDirectory(directory);
}

/** Records that a foreign log has a term or entries, so that an empty log in its place is known to be wrong. */
export function recordForeignLogWritten(directory: string): Promise<void> {
  return replaceFile(markerOf(dataPaths(directory), "log"), "written\n");
}

export async function isForeignLogWritten(directory: string): Promise<boolean> {
  return ((await ifPresent(stat(markerOf(dataPaths(directory), "log"))))?.size ?? 0) > 0;
}

/**
 * Whether the node has last run with a built-in store, and may have written to it. A log that is missing or cannot be
 * read counts as written.
 */
export async function mayHaveBuiltInLog(directory: string, log: NodeLogOptions): Promise<boolean> {
  if (log.mustExist !== true || (await isPresent(markerOf(dataPaths(directory), "log")))) return false;
  if ((await logFileNames(log.directory)).length === 0) return true;
  const store = await openNodeLog(log).catch((error: unknown) => {
    if (!(error instanceof AspenError)) throw error;
  });
  if (store === undefined) return true;
  const isEmpty = isEmptyLog(store);
  await store.close();
  return !isEmpty;
}

/**
 * Refuses an offline command that has to read or replace both the log and the state.
 * @throws AspenError `unsupported` if one of them is foreign
 */
export async function assertNoForeignParts(directory: string, command: string, remedy: string): Promise<void> {
  const parts = await readForeignParts(dataPaths(directory));
  if (parts.length === 0) return;
  const problem = `${describe(directory, parts)}, which ${command} cannot read`;
  throw new AspenError("unsupported", `${problem}. Nothing was changed; ${remedy}`);
}

/**
 * Throws if the built-in store is about to be opened in place of a foreign store, because it would report the data as
 * lost. The built-in store may take over if its files exist, as they do when the foreign store was only a wrapper
 * around it.
 * @throws AspenError `invalid_request`
 */
export async function assertBuiltInMayOpen(directory: string, part: ForeignPart): Promise<void> {
  const paths = dataPaths(directory);
  if (!(await isPresent(markerOf(paths, part)))) return;
  const hasFiles =
    part === "log" ? (await logFileNames(paths.log)).length > 0 : await isPresent(join(paths.state, "state.sqlite"));
  if (hasFiles) return;
  const remedy = `start it with ${part === "log" ? "the same backends as before, or " : ""}the program that gives this part to NodeBuilder`;
  throw new AspenError("invalid_request", `${describe(directory, [part])}; ${remedy}`);
}

function describe(directory: string, parts: readonly ForeignPart[]): string {
  return `the node in ${directory} has ${parts.map((part) => NAMES[part]).join(" and ")} of your own`;
}
