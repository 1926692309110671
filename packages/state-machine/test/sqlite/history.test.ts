import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { afterEach, describe, expect, test } from "vitest";
import { stateMachineLimits } from "../../src/limits.ts";
import { applied, historyOf } from "../../src/testing/applying.ts";
import { LogScript } from "../../src/testing/index.ts";
import { SqliteReplica, SqliteSubject } from "./sqlite-subject.ts";

const HOUR_MS = stateMachineLimits.historyAgeMsMax + 1;
/** More rows than may gather before they are deleted, and far fewer than are written. */
const STALE_ROWS_MAX = 300;
const MIB = 1_048_576;

/** Revisions in the history, and rows in its table, which may be more. */
async function rowsOf({
  directory,
  machine,
}: SqliteReplica): Promise<{ readonly kept: number; readonly stored: number }> {
  await machine.flush();
  const database = new DatabaseSync(join(directory, "state.sqlite"), { readOnly: true });
  const stored = Number(database.prepare("SELECT count(*) AS count FROM changes").get()?.["count"]);
  database.close();
  return { kept: historyOf(machine).length, stored };
}

describe("the table of changes", () => {
  const subject = new SqliteSubject({ maintenance: "inline" });
  afterEach(() => subject.dispose());

  test.each([
    ["one run", 1, 20],
    ["many short runs", 20, 1],
  ])("dropped revisions are deleted after a while, in %s of the machine", async (_name, runs, hours) => {
    const replica = await subject.openReplica();
    const log = new LogScript();
    for (let run = 0; run < runs; run += 1) {
      for (let hour = 0; hour < hours; hour += 1) {
        log.logTimeMs += HOUR_MS;
        const entries = Array.from({ length: 70 }, (_, i) => log.set(`k/${i}`, String(hour)));
        await applied(replica.machine, entries);
      }
      const { kept, stored } = await rowsOf(replica);
      expect(kept).toBe(70);
      expect(stored - kept).toBeLessThan(STALE_ROWS_MAX);
      await replica.restart();
      expect(historyOf(replica.machine).length).toBe(70);
    }
    expect(replica.machine.revision).toBeGreaterThan(4 * STALE_ROWS_MAX);
  });

  test("MH1: no gap is left by revisions that were dropped before a flush", async () => {
    const replica = await SqliteReplica.open({ maintenance: "inline" });
    const log = new LogScript();
    await applied(replica.machine, log.sets(["a", "b"]));
    await replica.machine.flush();
    for (let hour = 0; hour < 3; hour += 1) {
      log.logTimeMs += HOUR_MS;
      await applied(replica.machine, [log.set("c", String(hour))]);
    }
    await replica.restart();
    expect(historyOf(replica.machine).map(({ revision }) => revision)).toEqual([5]);
    await replica.dispose();
  });

  test("large dropped revisions are deleted sooner", async () => {
    const replica = await subject.openReplica();
    const log = new LogScript();
    for (let i = 0; i < 10; i += 1) {
      log.logTimeMs += HOUR_MS;
      await applied(replica.machine, [log.write({ kind: "set", key: `k/${i}`, value: new Uint8Array(MIB / 2) })]);
      const { kept, stored } = await rowsOf(replica);
      expect(kept).toBe(1);
      expect(stored - kept).toBeLessThanOrEqual(2);
    }
  });
});
