import { AspenError } from "@aspenjs/runtime";
import { SeededRandom } from "@aspenjs/runtime/deterministic";
import { expect, test } from "vitest";
import { mockFunction } from "../../../test/mock-function.ts";
import { FoundingId } from "./founding-id.ts";

/** A replicated state that holds one entry. */
function createState() {
  const get = mockFunction();
  const propose = mockFunction(async ({ value }) => {
    get.mockReturnValue({ value, modRevision: propose.mock.calls.length });
    return { kind: "written", result: { kind: "compare", outcome: "ok" } };
  });
  return { machine: { get }, propose };
}

test("MF7: a cluster gets one founding id, which all its nodes read, and another cluster gets another", async () => {
  const state = createState();
  const [leader, follower] = [1, 2].map((seed) => new FoundingId(state, new SeededRandom(seed)));
  const other = new FoundingId(createState(), new SeededRandom(3));
  expect(follower.value).toBeUndefined();
  await leader.ensure();
  expect(follower.value).toMatch(/^[0-9a-f]{32}$/);
  await follower.ensure();
  await other.ensure();
  expect([follower.value, state.propose.mock.calls.length]).toEqual([leader.value, 1]);
  expect(other.value).not.toBe(leader.value);
});

test("a node keeps its founding id while its state is damaged, and does not hide a bug", async () => {
  const state = createState();
  const foundingId = new FoundingId(state, new SeededRandom(1));
  await foundingId.ensure();
  const { value } = foundingId;
  state.machine.get.mockThrowOnce(new AspenError("corrupt", "damaged")).mockThrowOnce(new TypeError("a bug"));
  expect(foundingId.value).toBe(value);
  expect(() => foundingId.value).toThrow(TypeError);
});

test("a leader hears if the founding id cannot be stored", async () => {
  const state = createState();
  state.propose.mockRejectedValue(new AspenError("not_leader", "another node leads"));
  await expect(new FoundingId(state, new SeededRandom(1)).ensure()).rejects.toMatchObject({ code: "not_leader" });
});
