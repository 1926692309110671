import { AspenError } from "@aspenjs/runtime";
import { expect, test } from "vitest";
import { MemoryDashboard } from "../test/memory-dashboard.ts";

test("UR1: frames are drawn at most ten times a second, and only when something has changed", async () => {
  const memory = await MemoryDashboard.start();
  let frames = 0;
  memory.dashboard.subscribe(() => (frames += 1));
  await memory.clock.advance(1_000);
  expect(frames).toBe(0);
  for (let press = 0; press < 100; press += 1) {
    memory.dashboard.dispatch({ kind: "pressed", press: press % 2 === 0 ? "?" : "esc" });
    await memory.clock.advance(10);
  }
  expect(frames).toBeLessThanOrEqual(11);
});

test("screens are reached by number, by name, and back again", async () => {
  const memory = await MemoryDashboard.start();
  await memory.press("3");
  expect(memory.text).toContain("all keys");
  await memory.press(":", ...Array.from("leases"), "enter");
  expect(memory.text).toContain("Open watches");
  await memory.press("-");
  expect(memory.text).toContain("all keys");
  await memory.press(":", ...Array.from("nowhere"), "enter");
  expect(memory.text).toContain("no screen is called nowhere");
});

test("a dashboard starts read-only, and says which key changes that", async () => {
  const memory = await MemoryDashboard.start();
  expect(memory.lines[0]).toContain("read-only (w)");
  await memory.press("T");
  expect(memory.text).toContain("press w to allow writes");
  await memory.press("w", "T");
  expect(memory.text).toContain("Issue a ticket");
});

test("the keys of every screen are listed", async () => {
  const memory = await MemoryDashboard.start({ rows: 50 });
  for (const screen of ["1", "2", "3", "4", "5", "6", "7"]) {
    await memory.press(screen, "?");
    expect(memory.text).toContain("Keys of every screen");
    await memory.press("esc");
  }
});

test("q quits, and Ctrl-C also while text is typed", async () => {
  const memory = await MemoryDashboard.start();
  await memory.press("3", "/", "q");
  expect(memory.hasQuit).toBe(false);
  await memory.press("ctrl-c");
  expect(memory.hasQuit).toBe(true);
});

test("a refusal of the cluster is shown in one line", async () => {
  const issueTicket = () => Promise.reject(new AspenError("forbidden", "the ticket allows reads only"));
  const memory = await MemoryDashboard.start({ client: { issueTicket } });
  await memory.press("w", "T", "enter", "enter", "enter", "y");
  expect(memory.lines.at(-1)).toContain("the ticket allows reads only");
});

test("a terminal that is too small says so, and works again when it has grown", async () => {
  const memory = await MemoryDashboard.start();
  memory.dashboard.dispatch({ kind: "resized", columns: 20, rows: 5 });
  await memory.settle();
  expect(memory.lines).toHaveLength(1);
  memory.dashboard.dispatch({ kind: "resized", columns: 200, rows: 50 });
  await memory.settle();
  expect(memory.lines).toHaveLength(50);
});
