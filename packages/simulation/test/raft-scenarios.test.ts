import { readdirSync, readFileSync } from "node:fs";
import { LOG_ID_ZERO, type LogId, type NodeId } from "@aspenjs/ports";
import type { Effect } from "@aspenjs/raft";
import { replay } from "@aspenjs/raft/testing";
import { expect, test } from "vitest";
import { ElectionSafety } from "../src/checkers/consensus/election-safety.ts";
import { LogMatching } from "../src/checkers/consensus/log-matching.ts";

const directory = new URL("../../raft/test/scenarios/", import.meta.url);
const files = readdirSync(directory).filter((name) => name.endsWith(".txt"));

/** Applies checkers of simulated clusters to the cores in a scenario. */
class ScenarioChecker {
  readonly elections = new ElectionSafety();
  readonly #logs = new LogMatching();
  readonly #terms = new Map<string, LogId>();

  observe(nodeId: NodeId, effect: Effect): void {
    switch (effect.kind) {
      case "roleChanged":
        this.elections.onRole(nodeId, effect.role, effect.term);
        return;
      case "send":
        // A message that waits for the disk may never be sent.
        if (effect.after === 0) this.elections.onMessage(nodeId, effect.to, effect.message);
        return;
      case "persist":
        if (effect.operation.kind === "write") this.#noteWrite(nodeId, effect.operation.batch);
        return;
      default:
        return;
    }
  }

  #noteWrite(nodeId: NodeId, batch: Parameters<LogMatching["onLogWrite"]>[1]): void {
    const [first] = batch.entries;
    if (first === undefined) return;
    const previous = first.index === 1 ? LOG_ID_ZERO : this.#terms.get(`${nodeId} ${first.index - 1}`);
    for (const { index, term } of batch.entries) this.#terms.set(`${nodeId} ${index}`, { index, term });
    // The entry before the batch is unknown after a snapshot, or if the scenario starts with a log.
    if (previous !== undefined) this.#logs.onLogWrite(nodeId, batch, previous);
  }
}

test("the scenarios of the raft package keep the invariants of simulated clusters", () => {
  let leaderCount = 0;
  for (const name of files) {
    const checker = new ScenarioChecker();
    const text = readFileSync(new URL(name, directory), "utf8");
    expect(
      replay(text, (nodeId, effect) => checker.observe(nodeId, effect)),
      name,
    ).toBe(text);
    leaderCount += checker.elections.leaderCount;
  }
  expect(leaderCount).toBeGreaterThan(files.length / 2);
});
