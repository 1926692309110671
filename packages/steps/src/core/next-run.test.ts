import { expect, test } from "vitest";
import { planNextRun } from "./next-run.ts";
import { OpenCalls } from "./open-calls.ts";

const KINDS = { nap: "sleep", doze: "sleep", child: "result" };
const namesOf = (list) => list.map(({ name }) => name).join(" ");
const thrown = (...errors) => ({ kind: "thrown", errors });

/**
 * Builds the past of a run from a script. `a(` begins a call, and `a|b` begins a race. `a.` lets a call succeed, and
 * `a!` lets it fail with its name; both begin it if it is not open. `a*` keeps its journal entry. The names in `KINDS`
 * are no steps.
 */
function pastOf(script) {
  const open = new OpenCalls();
  const [calls, notes, steps] = [[], [], new Map()];
  const callOf = (name) => {
    if (!open.some((call) => call.name === name)) calls.push(open.begin(KINDS[name] ?? "step", name));
    return calls.findLast((call) => call.name === name);
  };
  const end = (call, hasFailed) => {
    open.end(call, false);
    const { name, endedAs: order } = call;
    if (!hasFailed) return void steps.set(name, { order });
    Object.assign(call, { failure: { error: name }, note: { kind: "failure", name, order, isKept: false } });
    notes.push(call.note);
  };
  for (const word of script.split(" ")) {
    const [name, sign] = [word.slice(0, -1), word.at(-1)];
    if (word.includes("|")) {
      const onDone = { calls: new Set(word.split("|").map(callOf)) };
      for (const call of onDone.calls) call.waiters.add({ kind: "member", onDone, onFailed: onDone });
    } else if (sign === "(") callOf(name).waiters.add({ kind: "await" });
    else if (sign === "*") (steps.get(name) ?? notes.findLast((note) => note.name === name)).isKept = true;
    else end(callOf(name), sign === "!");
  }
  return { calls, notes, steps, endedCount: open.endedCount };
}

test.for([
  ["a.", ["a"], "", ""],
  ["a!", ["other"], "", "a"],
  ["a! a* b.", ["other"], "", ""],
  ["a! a* b.", ["a"], "a", "a"],
  ["a! a* b!", ["b"], "b", "b"],
  ["a! a* b! b* c! c*", ["a", "c"], "a c", "a c"],
])("QW6: a run that does %j and throws %j has the causes %j, and forgets %j", ([script, errors, ...expected]) => {
  const { causes, forgotten } = planNextRun(pastOf(script), { kind: "thrown", errors }, "handler");
  expect([causes, forgotten].map(namesOf)).toEqual(expected);
});

test("QW6: the earlier tries of the step that has ended the run are forgotten too", () => {
  const past = pastOf("a! a* a!");
  past.calls[1].failure.error = "last";
  expect(planNextRun(past, thrown("last"), "handler").forgotten).toEqual(past.notes);
});

test.for([
  [{ kind: "failure", order: 2 }, false],
  [{ kind: "failure", order: 4 }, true],
  [{ kind: "result", order: 2, isKept: false }, true],
  [{ kind: "result", order: 4, isKept: true }, false],
  [{ kind: "late", order: 4 }, false],
])("QW6: if the last step has the number 3, the note %j is forgotten: %s", ([note, isForgotten]) => {
  const steps = new Map(Object.entries({ a: {}, b: { order: 3 }, c: { order: 1 } }));
  const { forgotten } = planNextRun({ calls: [], endedCount: 0, notes: [note], steps }, thrown(), "handler");
  expect(forgotten).toEqual(isForgotten ? [note] : []);
});

test.for([
  ["a.", ""],
  ["a! b!", "b"],
  ["a( b! a!", "a"],
  ["a! b. c.", "a"],
  ["a! nap. doze.", "a"],
  ["a! nap. b.", ""],
  ["a! b. nap.", ""],
  ["nap( b( a!", "a"],
  ["a! b! b.", "a"],
])("QW6: a snooze after %j repeats the failed step %j", ([script, expected]) => {
  expect(namesOf(planNextRun(pastOf(script), { kind: "snooze" }, "handler").causes)).toBe(expected);
});

test.for([
  ["outer( a! inner!", undefined, "a"],
  ["outer( inner! a!", "outer", "inner"],
])("QW6: after %j, a snooze inside the step %j repeats %j", ([script, snoozing, expected]) => {
  const past = pastOf(script);
  const callOf = (name) => past.calls.find((call) => call.name === name);
  callOf("inner").parent = callOf("outer");
  expect(namesOf(planNextRun(past, { kind: "snooze", step: callOf(snoozing) }, "handler").causes)).toBe(expected);
});

test.for([
  ["nap. a!", "", "nap"],
  ["a. nap.", "", "nap"],
  ["nap( a!", "", "nap"],
  ["a|nap", "nap", "nap"],
  ["a|nap a!", "nap", "nap"],
  ["a|nap a! a*", "", "nap"],
  ["a|nap a.", "", "nap"],
  ["a|nap a. nap.", "", "nap"],
  ["a|nap nap. a.", "nap", "nap"],
  ["a|nap nap. nap*", "", ""],
  ["b. a( nap.", "nap", "nap"],
  ["a( nap. a.", "", "nap"],
  ["nap. nap* a!", "", "nap"],
  ["child|nap nap.", "", "nap"],
  ["doze|nap nap.", "", "doze nap"],
])("QW9: after %j, a failed handler restarts %j, and a failed step restarts %j", ([script, ...expected]) => {
  const restartedIn = (scope) => planNextRun(pastOf(script), thrown(), scope).restarted.join(" ");
  expect(["handler", "step"].map(restartedIn)).toEqual(expected);
});
