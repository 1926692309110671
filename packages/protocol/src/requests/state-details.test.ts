import { expect, test } from "vitest";
import { STATE_DETAILS as DETAILS } from "../../test/state-check-samples.ts";
import { decodeClientAnswer, encodeClientAnswer } from "./client-answer.ts";

const SPACE = { status: "ok", limit: "quota", reserveBytes: 1, roomBytes: 2 } as const;

test("failing tasks follow the space, and a long reason is shortened", () => {
  const failingTasks = [{ task: "the scrub", reason: "€".repeat(501) }];
  const bytes = encodeClientAnswer("checkStateDetails", { ...DETAILS, failingTasks });
  const shortened = [{ task: "the scrub", reason: "€".repeat(500) }];
  expect(decodeClientAnswer("checkStateDetails", bytes)).toEqual({ ...DETAILS, failingTasks: shortened });
});

test.each([
  [undefined, "f6"],
  [{ ...SPACE, quota: undefined }, "84626f6b6571756f74610102"],
  [{ ...SPACE, quota: { quotaBytes: 4, usedBytes: 3 } }, "86626f6b6571756f746101020403"],
])("the details of a state check with the space %j keep their bytes", (space, hex) => {
  const bytes = encodeClientAnswer("checkStateDetails", { ...DETAILS, space });
  expect(Buffer.from(bytes).toString("hex")).toBe(`8a01183002030101810401816161${hex}`);
  expect(decodeClientAnswer("checkStateDetails", bytes)).toEqual({ ...DETAILS, space });
});

test("the status of backups has these bytes", () => {
  const answer = { nodeId: 2, backups: { everyMs: 1_000, ageMs: 7, failingTasks: [{ task: "a", reason: "b" }] } };
  const bytes = encodeClientAnswer("checkBackups", answer);
  expect(Buffer.from(bytes).toString("hex")).toBe("86011839021903e807818261616162");
  expect(decodeClientAnswer("checkBackups", bytes)).toEqual(answer);
});
