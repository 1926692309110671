import { describe, expect, test } from "vitest";
import { track } from "../test/track.ts";
import { RECORD_CODEC } from "./records.ts";
import { Journal } from "./journal.ts";

const WAIT = { dueMs: 10, untilMs: 110 };
const FAILURE = { kind: "failure", name: "a", repeat: 0, order: 1, error: { kind: "value", value: "no" } };
const RESULT = { kind: "result", name: "a", repeat: 0, order: 1, result: 7 };
const turn = () => new Promise((resolve) => setImmediate(resolve));

/** Opens a journal with these records. `flushed` returns all writes so far by their paths, with `null` for a deletion. */
function open(records = {}, respond = () => Promise.resolve()) {
  const [writes, errors] = [[], []];
  const store = (path, value) => (writes.push([path, value ? RECORD_CODEC.decode(value) : null]), respond(path));
  const journal = new Journal(
    { store, onError: (error) => errors.push(error) },
    Object.entries(records).map(([path, record]) => [path, RECORD_CODEC.encode(record)]),
  );
  return { journal, errors, flushed: () => journal.flush().then(() => Object.fromEntries(writes)) };
}

describe("reading", () => {
  test.for([
    [{}, 1],
    [{ "steps/a": {}, "waits/b": WAIT }, 1],
    [{ "steps/a": { order: 5 }, "steps/b": { order: 2 } }, 6],
    [{ "notes/1": FAILURE, status: { order: 9 } }, 2],
  ])("after the records %j, the next sequence number is %i", ([records, next]) => {
    const { journal } = open(records);
    expect([journal.nextOrder(), journal.nextOrder()]).toEqual([next, next + 1]);
  });

  test("tells notes apart by kind, name and repeat, and ignores unknown folders", () => {
    const notes = [FAILURE, RESULT, { ...FAILURE, name: "b" }, { ...FAILURE, repeat: 1 }, { ...RESULT, kind: "late" }];
    const records = Object.fromEntries(notes.map((note, index) => [`notes/${index}`, note]));
    const { journal } = open({ ...records, "other/a": {} });
    expect(notes.map((note) => journal.noteOf(note))).toEqual(notes);
    expect([journal.notes, journal.lateCalls]).toEqual([notes, notes.slice(-1)]);
  });

  test("deletes the wait that was left beside a finished step", async () => {
    expect(await open({ "steps/a": {}, "waits/a": WAIT, "waits/b": WAIT }).flushed()).toEqual({ "waits/a": null });
  });

  test.for([
    [{}, 9, false, false],
    [{}, 10, true, true],
    [{ wokenMs: 5 }, 4, true, true],
    [{ failedCount: 1 }, 10, true, false],
  ])("a wait until 10 with %j is over at %i: %s, and finished: %s", ([facts, nowMs, isOver, isFinished]) => {
    const { journal } = open({ "waits/a": { ...WAIT, ...facts, parent: "p" }, "waits/b": { dueMs: 99 } });
    expect(journal.hasWaitOverAt(nowMs)).toBe(isOver);
    expect(journal.finishedAt(nowMs)).toEqual(isFinished ? [["a", { parent: "p", isParallel: true }]] : []);
  });

  test("knows the steps that have calls inside them", async () => {
    const { journal } = open({ "steps/a": { parent: "old" } });
    await journal.saveStep("b", { parent: "new" });
    expect(["old", "new", "a"].map((name) => journal.callsInside(name))).toEqual([["a"], ["b"], []]);
  });
});

describe("writing", () => {
  const stale = { ...RESULT, isParallel: true, result: undefined, isStale: true };
  const repeated = { kind: "repeated", name: "a", repeat: 0, order: 1, isKept: true };
  test.for([
    ["saveStep", ["a", { result: 1 }], { "waits/a": WAIT }, { "steps/a": { result: 1 }, "waits/a": null }],
    ["stageSleepOver", ["a", { order: 1 }], { "waits/a": WAIT }, { "steps/a": { order: 1 }, "waits/a": null }],
    ["stageWait", ["a/b%", WAIT], {}, { "waits/a%2Fb%25": WAIT }],
    ["stageWait", ["a", undefined], {}, {}],
    ["stageNote", [FAILURE], {}, { "notes/1": FAILURE }],
    ["keep", [{ name: "a", note: FAILURE }], { "notes/1": FAILURE }, { "notes/1": { ...FAILURE, isKept: true } }],
    ["keep", [{ name: "a" }], { "steps/a": { order: 1 } }, { "steps/a": { order: 1, isKept: true } }],
    ["keep", [{ name: "a" }], { "steps/a": { isKept: true } }, {}],
    ["keep", [{ name: "a" }], {}, {}],
    ["forget", [[{ ...FAILURE, isParallel: true }], []], { "notes/1": FAILURE }, { "notes/1": repeated }],
    ["saveStep", ["a", {}], { "notes/1": repeated }, { "steps/a": {}, "notes/1": null }],
    [
      "stageNote",
      [{ ...FAILURE, order: 2 }],
      { "notes/1": repeated },
      { "notes/1": null, "notes/2": { ...FAILURE, order: 2 } },
    ],
    ["forget", [[RESULT], []], { "notes/1": RESULT }, { "notes/1": null }],
    ["forget", [[{ ...RESULT, isParallel: true }], []], { "notes/1": RESULT }, { "notes/1": stale }],
    ["forget", [[], ["a", "b"]], { "steps/a": {}, "waits/b": WAIT }, { "steps/a": null, "waits/b": null }],
    ["noteSleptOut", ["a", 5], {}, { "waits/a": { dueMs: 5, untilMs: 0, wokenMs: 5 } }],
    ["noteSleptOut", ["a", 9], { "waits/a": WAIT }, { "waits/a": { ...WAIT, wokenMs: 9 } }],
    ["noteSleptOut", ["a", 10], { "waits/a": WAIT }, {}],
    ["noteSleptOut", ["a", 5], { "steps/a": {} }, {}],
  ])("%s with %j on %j leaves the same in memory and in the store", async ([method, given, records, expected]) => {
    const { journal, flushed } = open(records);
    await Reflect.apply(journal[method], journal, given);
    expect(await flushed()).toEqual(expected);
    const stored = [...new Map([records, expected].flatMap(Object.entries))].filter(([, record]) => record !== null);
    const contentOf = (each) => [each.steps, each.notes, ["a", "b", "a/b%"].map((name) => each.waitOf(name))];
    expect(contentOf(journal)).toEqual(contentOf(open(Object.fromEntries(stored)).journal));
  });

  test.for([
    ["a", undefined],
    ["b", "a"],
  ])("once the sleep %j starts anew, the sleep that was over at the claim is %j", ([name, expected]) => {
    const { journal } = open();
    journal.noteSleptOut("a", 5);
    journal.forget([], [name]);
    expect(journal.sleptOut).toBe(expected);
  });

  test("writes staged changes before the result of a step", async () => {
    const { journal, flushed } = open();
    journal.stageNote(FAILURE);
    await journal.saveStep("b", {});
    expect(Object.keys(await flushed())).toEqual(["notes/1", "steps/b"]);
  });

  test("lets every flush wait for the earlier ones", async () => {
    const slow = Promise.withResolvers();
    const { journal } = open({}, (path) => (path === "waits/a" ? slow.promise : Promise.resolve()));
    const flushes = ["a", "b"].map((name) => (journal.stageWait(name, WAIT), track(journal.flush())));
    flushes.push(track(journal.flush()));
    await turn();
    expect(flushes.map(({ state }) => state)).toEqual(["pending", "pending", "pending"]);
    slow.resolve();
    await turn();
    expect(flushes.map(({ state }) => state)).toEqual(["resolved", "resolved", "resolved"]);
  });

  test("reports a staged change that is rejected, and throws if the result of a step is rejected", async () => {
    const error = new Error("refused");
    const { journal, errors } = open({}, () => Promise.reject(error));
    journal.stageWait("a", WAIT);
    await journal.flush();
    await expect(journal.saveStep("b", {})).rejects.toBe(error);
    expect([errors, journal.stepOf("b")]).toEqual([[error], undefined]);
  });
});

test.for([
  ["ends the backoff that it has marked", WAIT, { ...WAIT, wokenMs: 3 }, true],
  ["does not end a newer backoff", { dueMs: 20, failedCount: 2 }, { dueMs: 10, failedCount: 1, wokenMs: 3 }, false],
  ["does not bring back a finished wait", undefined, { ...WAIT, wokenMs: 3 }, false],
  ["is not undone by an older record", { ...WAIT, wokenMs: 3 }, WAIT, false],
])("QW5: a wake %s", ([, current, read, isTaken]) => {
  const { journal } = open();
  journal.stageWait("a", current);
  journal.noteWoken("a", read);
  expect(journal.waitOf("a")).toEqual(isTaken ? read : current);
});

describe("limits", () => {
  test("a job has room for 5,000 names, and a failure frees one", () => {
    const { journal } = open({ "steps/done": {}, "waits/a": WAIT });
    for (let index = 2; index < 5_000; index += 1) journal.admit(`step ${index}`, "step");
    journal.admit("a", "step");
    journal.stageNote(RESULT);
    expect(() => journal.admit("more", "step")).toThrow("at most 5000 steps");
    journal.stageNote(FAILURE);
    expect(() => journal.admit("more", "step")).not.toThrow();
  });

  test("a job with 4,000 notes can change them and run steps, but cannot add one or sleep", () => {
    const { journal } = open();
    for (let repeat = 0; repeat <= 4_000; repeat += 1) journal.stageNote({ ...FAILURE, repeat, order: repeat + 1 });
    journal.keep({ name: "a", note: FAILURE });
    expect([journal.notes.length, journal.noteOf(FAILURE).isKept]).toEqual([4_000, true]);
    expect(() => journal.admit("b", "step")).not.toThrow();
    expect(() => journal.admit("c", "sleep")).toThrow("cannot sleep after 4000");
  });
});

test.for([
  [{ isParallel: true, attempt: 1 }, true],
  [{ isParallel: true, attempt: 2 }, false],
  [{ isParallel: true, attempt: 2, isFollowed: true }, true],
  [{ isParallel: true }, false],
  [{ attempt: 1 }, false],
  [{ isParallel: true, attempt: 1, kind: "result" }, false],
])("the second attempt treats a note with %j as a parallel failure that it has not tried: %s", ([facts, expected]) => {
  const { journal } = open({ "notes/1": { ...FAILURE, ...facts }, "notes/2": { ...RESULT, name: "b", order: 2 } });
  expect(journal.hasFailureBefore(2)).toBe(expected);
});
