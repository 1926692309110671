import { AspenError } from "@aspenjs/runtime";
import { createVirtualClock } from "@aspenjs/runtime/deterministic";
import { expect, test } from "vitest";
import { recordOf } from "../../../test/member-fakes.ts";
import { OverdueKeys } from "./overdue-keys.ts";

/** Asks a leader that rejects `endOverdue` with this error, and returns the kinds of all requests that it received. */
async function askLeader(error: AspenError): Promise<readonly string[]> {
  const kinds: string[] = [];
  const request = async (_peerId, { kind }) => {
    kinds.push(kind);
    if (kind === "endOverdue") throw error;
  };
  const deps = { gate: { term: 1 }, state: { machine: {} }, peers: { request }, clock: createVirtualClock() };
  await new OverdueKeys(deps).askLeader(recordOf(2), [7]);
  return kinds;
}

test("a follower falls back to awaitLeader if its leader does not know endOverdue", async () => {
  const unknown = new AspenError("invalid_request", "not a message of this protocol");
  expect(await askLeader(unknown)).toEqual(["endOverdue", "awaitLeader"]);
});

test("KOV1: a follower does not fall back if its leader responds to endOverdue with a validation error", async () => {
  const invalid = new AspenError("invalid_request", "a lease id is named twice");
  await expect(askLeader(invalid)).rejects.toBe(invalid);
});
