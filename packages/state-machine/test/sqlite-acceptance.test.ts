import { afterEach, describe, expect, test } from "vitest";
import { stateMachineCases } from "../src/testing/index.ts";
import { SqliteSubject } from "./sqlite/sqlite-subject.ts";

describe("the state machine on SQLite", () => {
  const subject = new SqliteSubject({
    maintenance: "inline",
    checkpointAfterBytes: 1,
    // Some entries are in the file, and some in memory.
    flushBounds: { flushAfterEntries: 3 },
  });
  afterEach(() => subject.dispose());

  for (const { name, run } of stateMachineCases) test(name, () => run(subject));
});

/** Together they use every task of the maintenance. A machine starts its thread more slowly than it runs a case. */
const THREAD_CASES = [
  "the meta of a snapshot names its last entry and its membership, and survives a restart",
  "a snapshot that is taken while entries are applied holds the state at one position",
  "a snapshot whose bytes do not match its meta is rejected and changes nothing",
];

describe("the state machine on SQLite with its maintenance thread", () => {
  const subject = new SqliteSubject();
  afterEach(() => subject.dispose());

  test.each(THREAD_CASES)("%s", async (name) => {
    const chosen = stateMachineCases.find((candidate) => candidate.name === name);
    expect(chosen).toBeDefined();
    await chosen?.run(subject);
  });
});
