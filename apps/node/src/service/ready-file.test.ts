import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { AspenError, SILENT_LOGGER } from "@aspenjs/runtime";
import { expect, onTestFinished, test, vi } from "vitest";
import { keepReadyFile, readinessCheck, resetReadyFile, type WatchedNode } from "./ready-file.ts";

type State = ReturnType<WatchedNode["metrics"]> & {
  readonly isDependable: boolean;
  readonly committedIndex: number | "no quorum";
};
const CAUGHT_UP: State = { isDependable: true, leader: 2, appliedIndex: 10, committedIndex: 10 };

function nodeWith(state: () => State): WatchedNode {
  const scan = async () => {
    const { committedIndex: appliedIndex } = state();
    if (appliedIndex === "no quorum") throw new AspenError("timeout", "no leader");
    return { appliedIndex } as Awaited<ReturnType<WatchedNode["store"]["scan"]>>;
  };
  return { store: { scan }, metrics: state, isDependable: () => state().isDependable };
}

function scratchPath(): string {
  const directory = mkdtempSync(join(tmpdir(), "aspen-ready-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  return join(directory, "ready");
}

test.each<[string, Partial<State>, boolean]>([
  ["a voter that has caught up", {}, true],
  ["a voter that is behind", { committedIndex: 11 }, false],
  ["a leader without a quorum", { committedIndex: "no quorum" }, false],
  ["a node without a leader", { leader: undefined }, false],
  ["a node without its content or a vote", { isDependable: false }, false],
])("%s", async (_, change, isReady) => {
  const node = nodeWith(() => ({ ...CAUGHT_UP, ...change }));
  const check = readinessCheck(node, new AbortController().signal);
  expect([await check(), await check()]).toEqual([isReady, isReady]);
});

test("a voter stays ready during writes, until it falls behind the check before", async () => {
  let state = CAUGHT_UP;
  const check = readinessCheck(
    nodeWith(() => state),
    new AbortController().signal,
  );
  await check();
  state = { ...state, appliedIndex: 19, committedIndex: 20 };
  expect([await check(), await check()]).toEqual([true, false]);
});

test("the file is gone when the node stops", async () => {
  const [path, stopping] = [scratchPath(), new AbortController()];
  const kept = keepReadyFile(
    path,
    nodeWith(() => CAUGHT_UP),
    SILENT_LOGGER,
    stopping.signal,
  );
  await vi.waitUntil(() => existsSync(path), { timeout: 30_000 });
  stopping.abort();
  await kept;
  expect(existsSync(path)).toBe(false);
});

test("a start removes the file of a killed node, and no file with content", async () => {
  const path = scratchPath();
  writeFileSync(path, "");
  await resetReadyFile(path);
  expect(existsSync(path)).toBe(false);
  await expect(resetReadyFile(join(path, "ready"))).rejects.toThrow("cannot be written (ENOENT)");
  writeFileSync(path, "mine");
  await expect(resetReadyFile(path)).rejects.toThrow("is not an empty file");
  expect(readFileSync(path, "utf8")).toBe("mine");
});
