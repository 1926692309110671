import { createSecretKey, type KeyObject } from "node:crypto";
import { DecodeError, encodeRow, type Cell } from "@aspenjs/codec";
import { AssertionFailure } from "@aspenjs/runtime";
import { describe, expect, test } from "vitest";
import { fromHex, toHex } from "../../test/values/bytes.ts";
import {
  decodeAdmissionAnswer,
  decodeAdmissionRequest,
  encodeAdmissionAnswer,
  encodeAdmissionRequest,
  type AdmissionAnswer,
  type AdmissionRequest,
} from "./admission-message.ts";
import { admissionProof, isAdmissionProof, type AdmissionTranscript } from "./admission-proof.ts";

const KEY = createSecretKey(new Uint8Array(32).fill(7));
const transcript: AdmissionTranscript = {
  dialerPeerId: "peer-a",
  responderPeerId: "peer-b",
  dialerNonce: new Uint8Array(32).fill(1),
  responderNonce: new Uint8Array(32).fill(2),
};

describe("admission proofs", () => {
  // Computed with another implementation of HMAC-SHA256 over the row's bytes written out by hand.
  test("PA1: a proof is an HMAC with its golden bytes", () => {
    expect(toHex(admissionProof(KEY, "dialer", transcript))).toBe(
      "bbc6592f931930cf72aa66b95982c781fc452fc8362a15fe4a7f9c966c322299",
    );
  });

  test("PA2: a proof is valid only for its own exchange and role", () => {
    const proof = admissionProof(KEY, "dialer", transcript);
    expect(isAdmissionProof(proof, KEY, "dialer", transcript)).toBe(true);
    const others: readonly (readonly [string, KeyObject, "dialer" | "responder", AdmissionTranscript])[] = [
      ["another key", createSecretKey(new Uint8Array(32).fill(8)), "dialer", transcript],
      ["reflected", KEY, "responder", transcript],
      ["another dialer", KEY, "dialer", { ...transcript, dialerPeerId: "peer-c" }],
      ["relayed to another responder", KEY, "dialer", { ...transcript, responderPeerId: "peer-c" }],
      ["replayed to a fresh dialer nonce", KEY, "dialer", { ...transcript, dialerNonce: new Uint8Array(32).fill(3) }],
      [
        "replayed to a fresh responder nonce",
        KEY,
        "dialer",
        { ...transcript, responderNonce: new Uint8Array(32).fill(3) },
      ],
      ["peer ids run together", KEY, "dialer", { ...transcript, dialerPeerId: "peer-ap", responderPeerId: "eer-b" }],
    ];
    for (const [name, key, role, other] of others) {
      expect(isAdmissionProof(proof, key, role, other), name).toBe(false);
    }
  });

  test("PA3: a proof with one flipped bit or another length is rejected", () => {
    const proof = admissionProof(KEY, "responder", transcript);
    for (let bit = 0; bit < proof.byteLength * 8; bit += 1) {
      const flipped = Uint8Array.from(proof);
      flipped[bit >> 3] = (flipped[bit >> 3] ?? 0) ^ (1 << (bit & 7));
      expect(isAdmissionProof(flipped, KEY, "responder", transcript)).toBe(false);
    }
    expect(isAdmissionProof(proof.subarray(1), KEY, "responder", transcript)).toBe(false);
    expect(isAdmissionProof(new Uint8Array(), KEY, "responder", transcript)).toBe(false);
  });

  test("a short nonce fails an assertion", () => {
    const short = { ...transcript, dialerNonce: new Uint8Array(31) };
    expect(() => admissionProof(KEY, "dialer", short)).toThrow(AssertionFailure);
  });
});

const NONCE = "01".repeat(32);
const PROOF = "02".repeat(32);

const REQUESTS: readonly (readonly [string, AdmissionRequest, string])[] = [
  ["challenge", { kind: "challenge", nonce: Uint8Array.from(fromHex(NONCE)) }, `8301005820${NONCE}`],
  [
    "prove",
    { kind: "prove", proof: Uint8Array.from(fromHex(PROOF)), node: { nodeId: 3, clusterId: "c1" } },
    `8501015820${PROOF}03626331`,
  ],
  [
    "prove without a cluster",
    { kind: "prove", proof: Uint8Array.from(fromHex(PROOF)), node: { nodeId: 3, clusterId: undefined } },
    `8501015820${PROOF}03f6`,
  ],
  ["identify", { kind: "identify", proof: Uint8Array.from(fromHex(PROOF)) }, `8301035820${PROOF}`],
  ["decline", { kind: "decline" }, "820102"],
];
const ANSWERS: readonly (readonly [string, AdmissionAnswer, string])[] = [
  [
    "challenge",
    { kind: "challenge", nonce: Uint8Array.from(fromHex(NONCE)), proofs: [Uint8Array.from(fromHex(PROOF))] },
    `8401005820${NONCE}5820${PROOF}`,
  ],
  [
    "challenge of a node with two secrets",
    {
      kind: "challenge",
      nonce: Uint8Array.from(fromHex(NONCE)),
      proofs: [Uint8Array.from(fromHex(PROOF)), Uint8Array.from(fromHex(NONCE))],
    },
    `8501005820${NONCE}5820${PROOF}5820${NONCE}`,
  ],
  ["prove", { kind: "prove", node: { nodeId: 3, clusterId: "c1" } }, "84010103626331"],
  ["prove without a cluster", { kind: "prove", node: { nodeId: 3, clusterId: undefined } }, "84010103f6"],
  ["identify", { kind: "identify", clusterId: "c1", foundingId: "f" }, "8401036263316166"],
  ["identify without a founding id", { kind: "identify", clusterId: "c1", foundingId: undefined }, "840103626331f6"],
];

describe("admission messages", () => {
  test.each(REQUESTS)("request %s has its golden bytes", (_name, request, bytes) => {
    expect(toHex(encodeAdmissionRequest(request))).toBe(bytes);
    expect(decodeAdmissionRequest(fromHex(bytes))).toStrictEqual(request);
  });

  test.each(ANSWERS)("response %s has its golden bytes", (_name, answer, bytes) => {
    expect(toHex(encodeAdmissionAnswer(answer))).toBe(bytes);
    expect(decodeAdmissionAnswer(fromHex(bytes))).toStrictEqual(answer);
  });

  test.each<readonly [string, readonly Cell[]]>([
    ["another version", [2, 0, new Uint8Array(32)]],
    ["an unknown kind", [1, 4]],
    ["a decline with a field", [1, 2, new Uint8Array(32)]],
    ["a short nonce", [1, 0, new Uint8Array(31)]],
    ["a long nonce", [1, 0, new Uint8Array(33)]],
    ["a cell too many", [1, 0, new Uint8Array(32), 1]],
    ["node 0", [1, 1, new Uint8Array(32), 0, null]],
    ["a message over its bound", [1, 0, new Uint8Array(1_024)]],
  ])("%s is rejected", (_name, row) => {
    expect(() => decodeAdmissionRequest(encodeRow(row))).toThrow(DecodeError);
  });
});
