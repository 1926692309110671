/** A small cluster loses all its data directories. At full size: `pnpm tool worst-day`. */
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";
import { liveThroughWorstDay } from "../src/worst-day/worst-day.ts";

const mainOf = (app: string): string => fileURLToPath(new URL(`../../../../apps/${app}/src/main.ts`, import.meta.url));

test("a backup under load brings a cluster back whose data directories are all lost", async () => {
  const lines: string[] = [];
  await liveThroughWorstDay({
    programs: { node: mainOf("node"), commandLine: mainOf("cli") },
    content: { keyCount: 2_500, valueBytes: 100, leaseCount: 3, blobCount: 1, blobBytes: 2_000_000 },
    nodesBefore: 1,
    nodesAfter: 2,
    report: (line) => lines.push(line),
  });
  expect(lines.at(-1)).toBe("2500 keys, 3 leases, 1 blobs and 3 documents are back");
}, 180_000);
