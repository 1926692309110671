import { PROTOCOL_IDS } from "@aspenjs/protocol";
import {
  AdmissionChallenges,
  decodeAdmissionRequest,
  encodeAdmissionAnswer,
  secretOf,
} from "@aspenjs/protocol/internal";
import { AspenError } from "@aspenjs/runtime";
import { createSystemRandom } from "@aspenjs/runtime/system";
import { expect, test } from "vitest";
import { connect as connectInPage } from "../libp2p/connect-in-page.ts";
import { connect, connectLazily } from "../libp2p/connect.ts";
import { Introductions } from "./introductions.ts";

const secret = "ab".repeat(32);
const peers = ["127.0.0.1:1"];

/** Meets a node that rejects `identify`. */
function meetEarlierNode({
  nodeSecret = secret,
  responderPeerId = "node",
  identifyError = "not an admission message",
}) {
  const sent: string[] = [];
  const random = createSystemRandom();
  const request = async (_peerId, protocol, body) => {
    const asked = protocol === PROTOCOL_IDS.admission ? decodeAdmissionRequest(body) : { kind: "hello" };
    sent.push(asked.kind);
    if (asked.kind === "identify") throw new AspenError("invalid_request", identifyError);
    const transcript = { dialerPeerId: "client", responderPeerId, dialerNonce: asked.nonce };
    const keys = [{ admissionKey: secretOf(nodeSecret).admissionKey() }];
    return encodeAdmissionAnswer(new AdmissionChallenges().answer(transcript, keys, random));
  };
  return { sent, met: new Introductions({ localPeerId: "client", request }, secretOf(secret), random).meet("node") };
}

test.each([{ nodeSecret: "cd".repeat(32) }, { responderPeerId: "other" }])(
  "CFO4: a node with a wrong proof gets nothing more (%#)",
  async (node) => {
    const { sent, met } = meetEarlierNode(node);
    await expect(met).rejects.toMatchObject({ code: "unauthorized", details: { reason: "wrongSecret" } });
    expect(sent).toEqual(["challenge"]);
  },
);

test("a node that does not know identify is too old, and gets no ticket", async () => {
  const { sent, met } = meetEarlierNode({});
  await expect(met).rejects.toMatchObject({
    code: "unsupported",
    message: expect.stringContaining("upgrade the nodes"),
  });
  expect(sent).toEqual(["challenge", "identify"]);
});

test("a node that knows identify and rejects it is not called too old", async () => {
  const { sent, met } = meetEarlierNode({ identifyError: "the proof is too short" });
  await expect(met).rejects.toThrow("the proof is too short");
  expect(sent).toEqual(["challenge", "identify"]);
});

test.each([
  [{ peers: undefined, secret: undefined }, "options.peers is missing"],
  [{ peers: [], secret }, "options.peers is missing"],
  [{ peers: [undefined], secret }, "options.peers"],
  [{ peers: ["no port"], secret }, "is not an address"],
  [{ peers, secret: undefined }, "options.secret is missing"],
  [{ peers, secret: "" }, "too short"],
  [{ peers, secret, ticket: "any" }, "not both"],
])("wrong options are rejected (%#)", async (options, text) => {
  const refusal = { code: "invalid_request", message: expect.stringContaining(text) };
  await expect(connect(options)).rejects.toMatchObject(refusal);
  await using lazy = connectLazily(options);
  await expect(lazy.get("key")).rejects.toMatchObject(refusal);
});

test("a page rejects the secret", async () => {
  await expect(connectInPage({ peers, secret })).rejects.toMatchObject({ code: "unsupported" });
});
