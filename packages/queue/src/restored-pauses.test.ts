import { expect, test } from "vitest";
import { RestoredPauses } from "./restored-pauses.ts";

test.each([
  [["coordination/queue/a/schedules/x", "coordination/queue/a/settings"], ["coordination/queue/a/paused"]],
  [["coordination/queue/a/jobs/active/x", "coordination/queue/a/paused"], []],
  [["app/own-queue/a/jobs/waiting/x"], ["app/own-queue/a/paused"]],
  [["queue/a/dead/coordination/queue/b/dead/x"], ["queue/a/dead/coordination/queue/b/paused"]],
  [["coordination/queue/mail-queue/job-ids/dead/x"], ["coordination/queue/mail-queue/paused"]],
  [["queue/a/b", "shop/queue/a/jobs/1", "coordination/lock/queue/a"], []],
])("a backup with the keys %j needs the pause entries %j", (keys, expected) => {
  const pauses = new RestoredPauses();
  for (const key of keys) {
    pauses.note([{ key, value: new Uint8Array(), createRevision: 1, modRevision: 1, version: 1 }]);
  }
  expect(pauses.entries().map(({ key }) => key)).toEqual(expected);
});
