/** RS6: how a node starts when its log and its state machine do not end at the same entry. */
import type { KeyValueStateMachine } from "@aspenjs/kv";
import type { LogEntry } from "@aspenjs/ports";
import { assert } from "@aspenjs/runtime/internal";
import { createMemoryLogStore, MemoryDisk } from "@aspenjs/log-store/memory";
import { createMemoryStateMachine } from "@aspenjs/state-machine/memory";
import { LogScript } from "@aspenjs/state-machine/testing";
import { expect, test } from "vitest";
import { recover } from "./recovery.ts";

const SCRIPT = new LogScript();
const ENTRIES = [SCRIPT.membership([1, 2, 3]), ...SCRIPT.sets(["a", "b", "c"])];

async function logWith(entries: readonly LogEntry[]) {
  const opened = await createMemoryLogStore({ storeId: "a", disk: new MemoryDisk() });
  assert(opened.kind === "opened", "a memory log store opens");
  if (entries.length > 0) await opened.store.append({ entries });
  return opened.store;
}

async function stateWith(entries: readonly LogEntry[]): Promise<KeyValueStateMachine> {
  const machine = createMemoryStateMachine();
  await machine.apply(entries);
  return machine;
}

async function stateFrom(donor: KeyValueStateMachine): Promise<KeyValueStateMachine> {
  const machine = createMemoryStateMachine();
  await donor.takeSnapshot();
  const source = await donor.openSnapshot();
  assert(source !== undefined, "a snapshot was taken");
  const read = await source.read(0, source.meta.byteLength);
  assert(read.kind === "bytes", "a snapshot in memory can be read");
  const sink = await machine.receiveSnapshot(source.meta);
  await sink.write(read.bytes);
  assert((await sink.install()).kind === "installed", "a whole snapshot is installed");
  return machine;
}

test("a node starts with the memberships that its state machine has not applied, with any log store", async () => {
  const entries = [...ENTRIES, SCRIPT.membership([1, 2]), SCRIPT.membership([1])];
  const log = await logWith(entries);
  const withoutMemberships = new Proxy(log, {
    get: (target, key) => {
      const value: unknown = key === "membershipsAfter" ? undefined : Reflect.get(target, key, target);
      return typeof value === "function" ? value.bind(target) : value;
    },
  });
  for (const store of [log, withoutMemberships]) {
    const outcome = await recover(store, await stateWith(entries.slice(0, 5)));
    assert(outcome.kind === "recovered", "the log continues the state");
    expect(outcome.start.memberships.map(({ logId, membership }) => [logId.index, membership.voters])).toEqual([
      [5, [1, 2]],
      [6, [1]],
    ]);
  }
});

test("a state machine that is behind the log catches up from it", async () => {
  const outcome = await recover(await logWith(ENTRIES), await stateWith(ENTRIES.slice(0, 2)));
  expect(outcome).toMatchObject({ kind: "recovered", start: { applied: { index: 2 }, log: { last: { index: 4 } } } });
});

test.for([0, 2])("a log of %i entries is reset to a snapshot that was just installed", async (count) => {
  const machine = await stateFrom(await stateWith(ENTRIES));
  const outcome = await recover(await logWith(ENTRIES.slice(0, count)), machine);
  expect(outcome).toMatchObject({ kind: "recovered", start: { log: { purged: { index: 4 }, last: { index: 4 } } } });
});

test.for([0, 3])("a log of %i entries is corrupt when the state machine has applied more", async (count) => {
  const log = await logWith(ENTRIES.slice(0, count));
  const outcome = await recover(log, await stateWith(ENTRIES));
  expect(outcome).toMatchObject({ kind: "fault", fault: { code: "corrupt", message: /replaced by an older one/ } });
  expect(log.state.last.index).toBe(count);
});

test("a snapshot that was installed earlier does not explain a shorter log", async () => {
  const machine = await stateFrom(await stateWith(ENTRIES.slice(0, 2)));
  await machine.apply(ENTRIES.slice(2));
  expect(await recover(await logWith(ENTRIES.slice(0, 3)), machine)).toMatchObject({ kind: "fault" });
});

test("a damaged state that ends before the log starts is accepted only if another voter can replace it", async () => {
  const damage = { code: "corrupt", message: "changes are lost" } as const;
  for (const voters of [[1], [1, 2, 3]]) {
    const script = new LogScript();
    const entries = [script.membership(voters), ...script.sets(["a", "b", "c"])];
    const log = await logWith(entries);
    await log.append({ entries: [], committed: 4 });
    await log.purge({ term: 1, index: 3 });
    const { appliedState } = await stateWith(entries.slice(0, 1));
    const outcome = await recover(log, { appliedState, damage } as KeyValueStateMachine);
    expect(outcome).toMatchObject(voters.length === 1 ? { fault: damage } : { start: { applied: { index: 3 } } });
  }
});
