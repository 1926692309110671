import type { LogAction } from "@aspenjs/kv";
import type { LogEntry } from "@aspenjs/ports";
import { encodeLogCommand } from "@aspenjs/protocol/internal";
import { createMemoryStateMachine } from "@aspenjs/state-machine/memory";
import { expect, test } from "vitest";
import { ComparisonPoint, markerAction } from "./comparison-point.ts";

const set = (key: string): LogAction => ({ kind: "set", key, value: Uint8Array.of(1) });
const ENTRIES = [set("a"), markerAction(6), markerAction(7), set("b")].map((action, position): LogEntry => ({
  term: 1,
  index: position + 1,
  payload: { kind: "command", command: encodeLogCommand({ logTimeMs: position, action }) },
}));

test("the checksum is that of the announced entry, also in the middle of a batch", async () => {
  const machine = createMemoryStateMachine();
  // Its checksum names the entry that was applied last when it was called.
  const checksumNow = async () => `after ${machine.appliedState.lastApplied.index}`;
  const point = new ComparisonPoint({
    appliedState: machine.appliedState,
    checksum: checksumNow,
    markDamaged: () => {},
  });
  const reached = Promise.withResolvers<readonly [number, Promise<string>]>();
  point.expect(7, (index, checksum) => reached.resolve([index, checksum]));
  const outcome = await point.observe(machine).apply(ENTRIES);
  expect(outcome.kind === "applied" && outcome.results).toHaveLength(4);
  const [index, checksum] = await reached.promise;
  expect([index, await checksum]).toEqual([3, "after 3"]);
  expect(machine.revision).toBe(2);
});

test("a checksum that may include later entries is not used", async () => {
  const machine = createMemoryStateMachine();
  const late = Promise.withResolvers<string>();
  const point = new ComparisonPoint({
    get appliedState() {
      return machine.appliedState;
    },
    checksum: () => late.promise,
  });
  const reached = Promise.withResolvers<string>();
  point.expect(7, (_index, checksum) => reached.resolve(checksum));
  await point.observe(machine).apply(ENTRIES);
  late.resolve("ab");
  await expect(reached.promise).rejects.toMatchObject({ code: "unavailable" });
});

test("consensus gets no snapshot of a disputed state", async () => {
  const machine = createMemoryStateMachine();
  const point = new ComparisonPoint(machine);
  point.isDisputed = () => true;
  await expect(point.observe(machine).openSnapshot()).rejects.toMatchObject({ code: "unavailable" });
});
