import type { LogRecord } from "@aspenjs/kv";
import { expect, test } from "vitest";
import { logOf, MemoryDashboard } from "../../test/memory-dashboard.ts";

const records = Array.from({ length: 500 }, (_, at): LogRecord => {
  const action = { kind: "set", key: `key ${at + 1}`, value: new Uint8Array() } as const;
  return { index: at + 1, term: 1, kind: "command", logTimeMs: 0, isPartial: false, action };
});

async function openLog(): Promise<MemoryDashboard> {
  const memory: MemoryDashboard = await MemoryDashboard.start({ client: { log: logOf(records) } });
  const getMetrics = async () => ({ ...(await memory.controller.getMetrics()), committedIndex: records.length });
  Object.assign(memory.client, { cluster: { getMetrics } });
  await memory.press("6");
  return memory;
}

test("the newest entries are followed, until one is selected", async () => {
  const memory = await openLog();
  expect(memory.text).toMatch(/^500 {2}1 {2}set key 500/m);
  expect(memory.text).toContain("following");
  await memory.press("up", "up");
  expect(memory.text).toContain("stopped");
  await memory.press("enter");
  expect(memory.text).toContain("all keys");
});

test("any index can be reached", async () => {
  const memory = await openLog();
  await memory.press("g");
  await memory.type("17x0");
  await memory.press("enter");
  expect(memory.text).toMatch(/^170 {2}1 {2}set key 170/m);
  await memory.press("esc");
  expect(memory.text).toContain("following");
});
