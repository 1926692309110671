import { mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { List } from "../../test/clusters/list-cluster.ts";
import { openStateMachine } from "./open-state-machine.ts";

async function savedList() {
  const root = mkdtempSync(join(tmpdir(), "aspen-raft-state-"));
  const directory = join(root, "node", "state");
  const { machine } = await openStateMachine(new List(), { directory });
  onTestFinished(() => machine.close().then(() => rmSync(root, { recursive: true })));
  await machine.apply([{ term: 1, index: 1, payload: { kind: "command", command: Uint8Array.of(7) } }]);
  expect(await machine.flush()).toEqual({ kind: "flushed", durable: { term: 1, index: 1 } });
  return { directory, machine, file: join(directory, "snapshot") };
}

test("a directory opens only once at a time, and then with the flushed state", async () => {
  const { directory, machine } = await savedList();
  const list = new List();
  expect(await openStateMachine(list, { directory })).toMatchObject({ fault: { code: "in_use" } });
  await machine.close();
  const reopened = await openStateMachine(list, { directory });
  expect([list.items, reopened.machine.appliedState.lastApplied]).toEqual([[7], { term: 1, index: 1 }]);
  await reopened.machine.close();
});

test("a damaged snapshot and a load that throws are faults, which leave the directory unlocked", async () => {
  const { directory, machine, file } = await savedList();
  await machine.close();
  const failing = Object.assign(new List(), { load: () => JSON.parse("{") });
  const fault = { message: expect.stringContaining("load has failed"), cause: expect.any(SyntaxError) };
  expect(await openStateMachine(failing, { directory })).toMatchObject({ fault });
  for (const damaged of [readFileSync(file).subarray(0, -1), ""]) {
    writeFileSync(file, damaged);
    expect(await openStateMachine(new List(), { directory })).toMatchObject({ fault: { code: "corrupt" } });
  }
  expect(await openStateMachine(new List(), { directory: file })).toMatchObject({ fault: { code: "io_failed" } });
});

test("a machine whose directory was replaced does not write into the new one", async () => {
  const { directory, machine, file } = await savedList();
  renameSync(directory, `${directory}.old`);
  const other = await openStateMachine(new List(), { directory });
  await machine.apply([{ term: 1, index: 2, payload: { kind: "blank" } }]);
  expect((await machine.flush()).kind).toBe("fault");
  expect(() => readFileSync(file)).toThrow(expect.objectContaining({ code: "ENOENT" }));
  await other.machine.close();
});
