import { expect, test } from "vitest";
import { decodeRoster, encodeRoster } from "./roster.ts";

test.each([
  { permanentLearners: [], bytes: "830181018102" },
  { permanentLearners: [9], bytes: "830181018102" },
  { permanentLearners: [2, 9], bytes: "8401810181028102", kept: [2] },
])("a roster has no fourth cell unless it lists a permanent learner: %j", ({ permanentLearners, bytes, kept }) => {
  const encoded = encodeRoster({ members: [1], invited: [2], permanentLearners });
  expect(Buffer.from(encoded).toString("hex")).toBe(bytes);
  expect(decodeRoster(encoded)).toEqual({ members: [1], invited: [2], permanentLearners: kept });
});
