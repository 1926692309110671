import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { RunEnvironment } from "@aspenjs/simulation";
import { SqliteStateDisk } from "@aspenjs/simulation/sqlite";

export const STATE_KINDS = ["memory", "sqlite"] as const;
export type StateKind = (typeof STATE_KINDS)[number];

/** Creates the state disks of a run, and removes their files afterwards. */
export async function withStateDisks<Value>(
  kind: StateKind,
  run: (environment: RunEnvironment) => Promise<Value>,
): Promise<Value> {
  if (kind === "memory") return run({});
  const directory = mkdtempSync(join(tmpdir(), "aspen-sim-"));
  const disks: SqliteStateDisk[] = [];
  const createStateDisk = (nodeId: number): SqliteStateDisk => {
    const disk = new SqliteStateDisk(join(directory, String(nodeId)));
    disks.push(disk);
    return disk;
  };
  try {
    return await run({ createStateDisk });
  } finally {
    for (const disk of disks) await disk.close();
    rmSync(directory, { recursive: true, force: true });
  }
}
