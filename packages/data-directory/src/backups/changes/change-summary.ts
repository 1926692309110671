/** Describes the files of changes of a series from their names alone. Only reading them shows damage or a fork. */
import type { ChangePosition } from "@aspenjs/protocol/internal";
import type { StoredChanges } from "./change-names.ts";
import { changeTree, keyOf } from "./change-paths.ts";

/** A stretch of the history that no file covers. */
export interface ChangeGap {
  /** The last moment before the gap. It is `undefined` if the gap follows the full backup at once. */
  readonly afterMs: number | undefined;
  /** The first file after the gap. */
  readonly next: StoredChanges;
}

/** Returns the last file of each branch that follows the position. A restore takes the first one. */
export function branchEndsOf(files: readonly StoredChanges[], root: ChangePosition): readonly StoredChanges[] {
  const reached = [...changeTree(files, root).keys()];
  const ends = new Map(reached.map((file) => [keyOf(file.to), file]));
  for (const { from } of reached) ends.delete(keyOf(from));
  return [...ends.values()].sort((left, right) => right.to.revision - left.to.revision);
}

/**
 * Returns the gaps between the files, with the earliest first.
 * @param root where the files continue the newest full backup, if that is known
 */
export function gapsOf(files: readonly StoredChanges[], root: ChangePosition | undefined): readonly ChangeGap[] {
  const gaps: ChangeGap[] = [];
  let furthest: StoredChanges | undefined;
  for (const file of files.toSorted((left, right) => left.from.revision - right.from.revision)) {
    // Pruning has removed what came before the first file, so only the full backup can show a gap there.
    const reached = furthest?.to.revision ?? root?.revision ?? Infinity;
    if (file.from.revision > reached) gaps.push({ afterMs: furthest?.momentMs, next: file });
    if (file.to.revision > (furthest?.to.revision ?? 0)) furthest = file;
  }
  return gaps;
}
