import { expect, test } from "vitest";
import type { Clock } from "../ports/clock.ts";
import { limitedLogger } from "./limited-logger.ts";
import type { LogFields, Logger } from "./logger.ts";

type Line = readonly [string, LogFields];

let nowMs = 5_000;
const clock: Clock = { nowMs: () => nowMs, wallMs: () => 0, setTimer: () => () => {}, defer: () => {} };

function collect(lines: Line[], own: LogFields = {}): Logger {
  return {
    log: (_level, message, fields) => void lines.push([message, { ...own, ...fields }]),
    child: (fields) => collect(lines, { ...own, ...fields }),
  };
}

test("lines beyond the limit per second of their kind are dropped, and counted in the next line", () => {
  const lines: Line[] = [];
  const kindOf = (message: string, fields: LogFields) => `${message} ${String(fields["reason"])}`;
  const logger = limitedLogger({ logger: collect(lines), clock, linesPerSecondMax: 2, kindOf });
  const child = logger.child({ part: "admission" });
  for (const peerId of ["a", "b", "c", "d"]) child.log("warn", "refused", { reason: "expired", peerId });
  logger.log("warn", "refused", { reason: "malformed" });
  nowMs += 999;
  logger.log("warn", "refused", { reason: "expired" });
  nowMs += 1;
  logger.log("warn", "refused", { reason: "expired" });
  child.log("warn", "refused");
  expect(lines).toEqual([
    ["refused", { part: "admission", reason: "expired", peerId: "a" }],
    ["refused", { part: "admission", reason: "expired", peerId: "b" }],
    ["refused", { reason: "malformed", leftOut: 2 }],
    ["refused", { reason: "expired", leftOut: 1 }],
    ["refused", { part: "admission" }],
  ]);
});

test("the number of kinds per second is bounded", () => {
  const lines: Line[] = [];
  nowMs += 1_000;
  const logger = limitedLogger({ logger: collect(lines), clock, linesPerSecondMax: 2 });
  for (let count = 0; count < 10_000; count += 1) logger.log("warn", `line ${count}`);
  expect(lines.length).toBe(256);
  nowMs += 1_000;
  logger.log("warn", "next");
  expect(lines.at(-1)).toEqual(["next", { leftOut: 10_000 - 256 }]);
});

test("each kind of line about one peer is written once a minute", () => {
  const lines: Line[] = [];
  nowMs += 1_000;
  const logger = limitedLogger({ logger: collect(lines), clock, linesPerSecondMax: 10 });
  const messagesAfter = (ms: number): readonly Line[] => {
    nowMs += ms;
    lines.length = 0;
    for (const message of ["refused", "refused", "too slow"]) logger.log("warn", message, { peerId: "a" });
    logger.log("warn", "refused", { peerId: "b" });
    return [...lines];
  };
  expect(messagesAfter(0)).toEqual([
    ["refused", { peerId: "a" }],
    ["too slow", { peerId: "a", leftOut: 1 }],
    ["refused", { peerId: "b" }],
  ]);
  expect(messagesAfter(59_999)).toEqual([]);
  expect(messagesAfter(1).map(([message]) => message)).toEqual(["refused", "too slow", "refused"]);
});

test("the logger remembers a bounded number of peers and forgets the oldest first", () => {
  const lines: Line[] = [];
  nowMs += 1_000;
  const logger = limitedLogger({ logger: collect(lines), clock, linesPerSecondMax: 2_000 });
  for (let count = 0; count < 1_025; count += 1) logger.log("warn", "refused", { peerId: `peer-${count}` });
  lines.length = 0;
  for (const peerId of ["peer-1024", "peer-0"]) logger.log("warn", "refused", { peerId });
  expect(lines).toEqual([["refused", { peerId: "peer-0", leftOut: 1 }]]);
});
