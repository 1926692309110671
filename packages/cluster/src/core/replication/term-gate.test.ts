import { AspenError } from "@aspenjs/runtime";
import { expect, test } from "vitest";
import { membershipOf } from "../../../test/member-fakes.ts";
import { TermGate } from "./term-gate.ts";

/** Returns the gate of a follower in a new term, whose leader rejects every question with this error. */
function followerGate(error: AspenError): TermGate {
  const raft = { view: { leader: 2, membership: { membership: membershipOf([1, 2, 3]) } } };
  const gate = new TermGate({ raft, proposer: { readIndex: async () => {} } });
  gate.askLeader = () => Promise.reject(error);
  gate.noteRole(false, 1);
  return gate;
}

test("KTI3: a follower's read fails, and the gate stays closed, if the leader responds with a validation error", async () => {
  const gate = followerGate(new AspenError("invalid_request", "a lease id is named twice"));
  await expect(gate.readIndex("linearizable")).rejects.toMatchObject({ code: "unavailable" });
  expect(gate.isOpen).toBe(false);
});
