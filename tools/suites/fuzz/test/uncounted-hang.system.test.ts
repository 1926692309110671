import { expect, test } from "vitest";
import { targetPlaces } from "../src/discovery.ts";
import { hangsUncounted } from "../src/uncounted-hang.ts";

const [place] = targetPlaces().filter(({ name }) => name === "raft/message");

test("what is decoded at once hangs in no process", () => {
  expect(place !== undefined && hangsUncounted(place, Uint8Array.of(0x80))).toBe(false);
}, 60_000);

test("a process that cannot tell says that it hangs", () => {
  expect(hangsUncounted({ name: "no/target", file: "", folder: "" }, new Uint8Array())).toBe(true);
}, 60_000);
