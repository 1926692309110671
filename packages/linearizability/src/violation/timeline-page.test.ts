import { expect, test } from "vitest";
import { completed, pending } from "../../test/histories/operations.ts";
import { checkLinearizability } from "../check-linearizability.ts";
import { createMapModel } from "../models/map/map-model.ts";
import { timelinePage } from "./timeline-page.ts";
import { violationText } from "./violation-text.ts";

const model = createMapModel();
const done = { kind: "done" } as const;
const nasty = `</text><script>alert("x")</script>\u001b[31m&'`;
const history = [
  completed("<b>", [0, 4], { kind: "set", key: "x", value: nasty } as const, done),
  completed(2, [5, 9], { kind: "set", key: "x", value: 2 } as const, done),
  pending(3, 5, { kind: "set", key: "x", value: 3 } as const),
  completed(10, [10, 14], { kind: "get", key: "x" } as const, { kind: "value", value: nasty } as const),
];
const verdict = checkLinearizability(model, history);
if (verdict.kind !== "violation") throw new Error("the read is stale");
const text = violationText(model, verdict.violation);
const page = timelinePage(model, verdict.violation);
const drawing = drawingOf(page);

function drawingOf(html: string): string {
  return html.slice(html.indexOf("<svg xmlns"), html.indexOf("<pre>"));
}

test("the text lists the conflict, the longest order and the operations that cannot follow", () => {
  expect(text.replaceAll(/"<\/text.*?'"/g, '"…"')).toBe(
    [
      "Not linearizable as a map (x), from 0 to 14.",
      "These 3 answers contradict each other, regardless of what 1 other operation did and answered:",
      '  process <b>  [0, 4]    set x = "…" -> done',
      "  process 2    [5, 9]    set x = 2 -> done",
      '  process 10   [10, 14]  get x -> "…"',
      "The longest possible order is:",
      '  process <b>  [0, 4]  set x = "…" -> done',
      "  process 2    [5, 9]  set x = 2 -> done",
      "Then the state is: {x = 2}",
      "One of these must come next, and none can:",
      '  process 10  [10, 14]  get x -> "…"',
      "",
    ].join("\n"),
  );
});

test("recorded names cannot control a terminal or change the text direction", () => {
  const key = "\u001b[2J\u202e";
  const lost = checkLinearizability(model, [
    completed("\u001b[31m\n", [0, 1], { kind: "set", key, value: 1 } as const, done),
    completed(2, [2, 3], { kind: "get", key } as const, { kind: "value", value: undefined } as const),
  ]);
  if (lost.kind !== "violation") throw new Error("the write is lost");
  const custom = { ...model, stateText: () => key };
  expect(violationText(custom, lost.violation).replaceAll("\n", "")).not.toMatch(/[\u0000-\u001f\u202e]/);
  expect(violationText(custom, lost.violation)).toContain("  process \\u001b[31m\\u000a  [0, 1]  set ");
});

test("a single impossible answer", () => {
  const phantom = completed(1, [0, 1], { kind: "get", key: "x" } as const, { kind: "value", value: 7 } as const);
  const alone = checkLinearizability(model, [phantom]);
  if (alone.kind !== "violation") throw new Error("7 was never written");
  expect(violationText(model, alone.violation)).toContain(
    "This answer is impossible:\n  process 1  [0, 1]  get x -> 7\n",
  );
});

test("the page has one lane for each process and one bar for each operation, and marks the conflict", () => {
  const lanes = [...page.matchAll(/class="name"[^>]*>([^<]*)</g)].map(([, name]) => name);
  expect(lanes).toEqual(["process 2", "process 3", "process 10", "process &lt;b&gt;"]);
  expect(drawing.match(/<rect class="bar"/g)?.length).toBe(4);
  expect(drawing.match(/<g class="conflict[^"]*"/g)?.length).toBe(3);
  expect(page.match(/<g class="conflict stuck returned"/g)?.length).toBe(1);
  expect(page).toMatch(/<g class="other unknown"><title>process 3 \[5, no answer\n/);
});

test("bars show their position in the order, and the axis shows times", () => {
  expect(drawing).toMatch(/<tspan class="number">1<\/tspan> set x = /);
  expect(drawing).toMatch(/<tspan class="number">2<\/tspan> set x = 2 -&gt; done</);
  expect([...drawing.matchAll(/class="axis"[^>]*y="16"[^>]*>(\d+)</g)].map(([, tick]) => tick)).toContain("14");
  expect(timelinePage(model, verdict.violation, { unit: "ms" })).toContain(">Time in ms<");
  expect(page).toContain("no answer</span>");
});

test("an early call without an answer does not stretch the scale or overlap other bars", () => {
  const set = (key: string, value: number) => ({ kind: "set", key, value }) as const;
  const found = checkLinearizability(model, [
    pending(1, -1_000_000, set("accounts/eu/7", 1)),
    completed(1, [0, 4], set("accounts/eu/7", 2), done),
    completed(2, [5, 9], { kind: "get", key: "accounts/eu/7" } as const, { kind: "value", value: 3 } as const),
  ]);
  if (found.kind !== "violation") throw new Error("3 was never written");
  const clamped = drawingOf(timelinePage(model, { ...found.violation, others: found.violation.others.slice() }));
  expect(clamped).not.toContain("-1000000<");
  const bars = [
    ...clamped.matchAll(/<title>process 1 \[(-?\d+),[^<]*<\/title><rect class="bar" x="[\d.]+" y="(\d+)"/g),
  ];
  expect(new Set(bars.map(([, , y]) => y)).size).toBe(bars.length);
  // The common prefix of all names is left out.
  expect(clamped).toMatch(/>get 7 -&gt; 3</);
});

test("a very long order is not passed as an argument list", () => {
  // V8 allows fewer than 126,000 arguments.
  const { violation } = verdict;
  const [first] = violation.conflict;
  if (first === undefined) throw new Error("a conflict has operations");
  const order = Array.from({ length: 130_000 }, () => first);
  expect(violationText(model, { ...violation, deadEnd: { ...violation.deadEnd, order } }).length).toBeGreaterThan(
    130_000,
  );
});

test("recorded values stay text, and the page loads nothing", () => {
  expect(page).not.toContain("<script");
  expect(page).not.toContain("<b>");
  expect(page).not.toContain("\u001b");
  expect(page).toContain("&lt;script&gt;alert(");
  expect(page.replaceAll('xmlns="http://www.w3.org/2000/svg"', "")).not.toMatch(/https?:|src=|href=|@import|url\(/);
});

test("the page is well formed", () => {
  expect(page).toMatch(/<html.*<svg.*<\/html>/s);
  const open: string[] = [];
  for (const [, slash, name = "", selfClosing] of page.matchAll(/<(\/?)([a-z0-9]+)[^>]*?(\/?)>/g)) {
    if (selfClosing === "/" || name === "meta") continue;
    if (slash === "/") expect(open.pop()).toBe(name);
    else open.push(name);
  }
  expect(open).toEqual([]);
});
