/** The long tests are dealt out to shards, of which a change runs one. */
import { execFileSync } from "node:child_process";

export const SHARD_COUNT = 6;
/** From 1 to `SHARD_COUNT`. Without it, all long tests run. */
export const SHARD_VARIABLE = "ASPEN_TEST_SHARD";

/** By the number of commits and not by the hash, so that amending a commit that has failed does not change its shard. */
export function shardOfCommit(root: string): number {
  const count = Number(execFileSync("git", ["rev-list", "--count", "HEAD"], { cwd: root, encoding: "utf8" }));
  return (count % SHARD_COUNT) + 1;
}

/** A file of long tests that calls this for its cases is part of every shard. */
export function ofThisShard<Item>(items: readonly Item[], shard = process.env[SHARD_VARIABLE] ?? ""): readonly Item[] {
  return shard === "" ? items : items.filter((_, position) => (position % SHARD_COUNT) + 1 === Number(shard));
}
