/** Counts what three nodes ask of a bucket that has two days of changes. */
import { setTimeout as sleep } from "node:timers/promises";
import { eventually } from "../../../suites/e2e/src/bounded-wait.ts";
import { startLayout } from "../service/layout.ts";
import { formatFigure, type Cell } from "../harness/table.ts";
import type { CountedBucket, Traffic } from "./counted-bucket.ts";
import { FILES_AN_HOUR } from "./two-days.ts";

export const TRAFFIC_COLUMNS = ["three nodes", "requests", "puts", "lists", "gets", "deletes", "MB up", "MB down"];

interface TrafficPlan {
  readonly project: string;
  readonly secret: string;
  readonly hours: number;
  readonly minutes: number;
}

const RATE = 300;
const STEP_MS_MAX = 300_000;
/** The leader reads all small files once more at its next poll after a backup, which is within 15 s. */
const SETTLE_MS = 20_000;

export async function measureTraffic(bucket: CountedBucket, plan: TrafficPlan): Promise<Cell[][]> {
  const { project, secret, hours, minutes } = plan;
  const backups = { to: bucket.to, keep: hours, restore: "latest" };
  await using cluster = await startLayout(project, "follower", { secret, backups });
  // The first write of a restored cluster causes a full backup, which removes the oldest one as an hourly backup does.
  const ofBackup = bucket.watch();
  await cluster.service.call("prepare");
  const isRemoval = ({ operation, path }: Traffic["requests"][number]) =>
    operation === "delete" && path.endsWith(".changes");
  const isPruned = () => ofBackup().requests.filter(isRemoval).length >= FILES_AN_HOUR;
  await eventually(STEP_MS_MAX, "an hour of changes is removed", isPruned);
  const backupRow = rowOf("a full backup, and the removal of an hour", ofBackup(), 1);
  await sleep(SETTLE_MS);
  const ofAnHour = async (title: string, task: () => Promise<unknown>): Promise<Cell[]> => {
    const [traffic, startMs] = [bucket.watch(), performance.now()];
    await task();
    return rowOf(title, traffic(), 3_600_000 / (performance.now() - startMs));
  };
  const durationMs = minutes * 60_000;
  return [
    await ofAnHour("an idle hour", () => sleep(durationMs)),
    await ofAnHour(`an hour at ${RATE} requests a second`, async () => {
      const { requests } = await cluster.send({ disturbance: "none", perSecond: RATE, durationMs });
      const failedCount = requests.filter(({ failure }) => failure !== undefined).length;
      if (failedCount > 0) console.error(`${failedCount} of ${requests.length} requests have failed`);
    }),
    backupRow,
  ];
}

function rowOf(title: string, { requests, uploadedBytes, downloadedBytes }: Traffic, factor: number): Cell[] {
  const kinds = [["put", "begin", "part", "complete"], ["list", "listUploads"], ["get"], ["delete", "abort"]];
  const counts = kinds.map((kind) => requests.filter(({ operation }) => kind.includes(operation)).length);
  const megabytes = [uploadedBytes, downloadedBytes].map((bytes) => formatFigure((factor * bytes) / 1e6));
  return [title, ...[requests.length, ...counts].map((count) => factor * count), ...megabytes];
}
