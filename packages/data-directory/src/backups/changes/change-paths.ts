/**
 * Chooses the files of changes that a restore reads, from their names alone.
 *
 * Each file begins where an earlier file ends, so the files after a backup form a tree. Its root is the cursor in that
 * backup. The tree has branches because nodes that stop write overlapping files, and then a short branch only repeats a
 * part of the longest one. Copies of a volume also make branches, and theirs contradict each other. Only the chain hash
 * tells the two apart, so the restore compares it at the end of every branch.
 */
import type { ChangePosition } from "@aspenjs/protocol/internal";
import type { StoredChanges } from "./change-names.ts";

/** The files that follow a position, each with the file that it continues. */
export type ChangeTree = ReadonlyMap<StoredChanges, StoredChanges | undefined>;

export function changeTree(files: readonly StoredChanges[], root: ChangePosition): ChangeTree {
  const byStart = Map.groupBy(files, ({ from }) => keyOf(from));
  const tree = new Map<StoredChanges, StoredChanges | undefined>();
  const addAfter = (position: ChangePosition, parent: StoredChanges | undefined): void => {
    for (const file of byStart.get(keyOf(position)) ?? []) tree.set(file, parent);
    byStart.delete(keyOf(position));
  };
  addAfter(root, undefined);
  // The iterator of a map also visits the entries that are added meanwhile.
  for (const file of tree.keys()) addAfter(file.to, file);
  return tree;
}

/**
 * Returns the files from the root to a file, in their order.
 * @param last by default the file with the highest revision
 */
export function pathTo(tree: ChangeTree, last = furthestOf(tree.keys())): readonly StoredChanges[] {
  const path: StoredChanges[] = [];
  for (let file = last; file !== undefined && tree.has(file); file = tree.get(file)) path.push(file);
  return path.reverse();
}

export function furthestOf(files: Iterable<StoredChanges>): StoredChanges | undefined {
  let furthest: StoredChanges | undefined;
  for (const file of files) if (file.to.revision > (furthest?.to.revision ?? 0)) furthest = file;
  return furthest;
}

export function keyOf({ revision, hash }: ChangePosition): string {
  return `${revision}-${hash}`;
}
