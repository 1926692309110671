/** The long tests are divided into shards, and CI runs one shard for each commit. */
import { execFileSync } from "node:child_process";

export const SHARD_COUNT = 6;
/** The environment variable that selects a shard, from 1 to `SHARD_COUNT`. Without it, all long tests run. */
export const SHARD_VARIABLE = "ASPEN_TEST_SHARD";

/** Picks the shard by the number of commits, not by the hash, so that an amended commit runs the same shard again. */
export function shardOfCommit(root: string): number {
  const count = Number(execFileSync("git", ["rev-list", "--count", "HEAD"], { cwd: root, encoding: "utf8" }));
  return (count % SHARD_COUNT) + 1;
}

/**
 * Returns the items that belong to the current shard. A test file that divides its cases with this function runs in
 * every shard.
 */
export function ofThisShard<Item>(items: readonly Item[], shard = process.env[SHARD_VARIABLE] ?? ""): readonly Item[] {
  return shard === "" ? items : items.filter((_, position) => (position % SHARD_COUNT) + 1 === Number(shard));
}
