/**
 * Searches for a message that is not read as it was written, and for damaged bytes that a decoder accepts without being
 * able to write them again (PE1). `pnpm tool fuzz` searches the same decoders more deeply.
 */
import { DecodeError } from "@aspenjs/codec";
import { searchSeeds } from "@aspenjs/seeds";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { decodeCommandResult, encodeCommandResult } from "../src/command-results/command-result.ts";
import {
  decodeClientAnswer,
  decodeClientCall,
  encodeClientAnswer,
  encodeClientCall,
  type AnswerOfKind,
  type RequestKind,
} from "../src/index.ts";
import { decodeLogCommand, encodeLogCommand } from "../src/log-commands/log-command.ts";
import { decodeNodeRegistry, encodeNodeRegistry } from "../src/nodes/node-registry.ts";
import { decodeSecretRotation, encodeSecretRotation } from "../src/secrets/secret-rotation.ts";
import { decodeLogStreamEvent, encodeLogStreamEvent } from "../src/streams/log-stream.ts";
import { decodeWatchStreamEvent, encodeWatchStreamEvent } from "../src/streams/watch-stream.ts";
import { damaged, toHex } from "./values/bytes.ts";
import { commandResult, logCommand } from "./values/command-values.ts";
import {
  clientRequest,
  clusterState,
  getLeaseResult,
  getMultiResult,
  nodeMetrics,
  nodeObservation,
  queryResult,
  registeredNodes,
  scanResult,
  secretRotation,
} from "./values/message-values.ts";
import { logStreamEvent, watchStreamEvent } from "./values/stream-values.ts";

const RUNS = 100;

type Check = (parameters: fc.Parameters<unknown>) => Promise<void>;

function checkOf<Value>(
  values: fc.Arbitrary<Value>,
  encode: (value: Value) => Uint8Array,
  decode: (bytes: Uint8Array) => Value,
): Check {
  const isReadBack = fc.property(values, (value) => {
    expect(decode(encode(value))).toStrictEqual(value);
  });
  const hasOneEncoding = fc.property(damaged(values.map(encode)), (bytes) => {
    let value: Value;
    try {
      value = decode(bytes);
    } catch (error) {
      if (error instanceof DecodeError) return;
      throw error;
    }
    expect(toHex(encode(value))).toBe(toHex(bytes));
  });
  return async (parameters) => {
    await fc.assert(isReadBack, parameters as fc.Parameters<[Value]>);
    await fc.assert(hasOneEncoding, parameters as fc.Parameters<[Uint8Array]>);
  };
}

function answerCheck<Kind extends RequestKind>(kind: Kind, values: fc.Arbitrary<AnswerOfKind<Kind>>): Check {
  return checkOf(
    values,
    (answer) => encodeClientAnswer(kind, answer),
    (bytes) => decodeClientAnswer(kind, bytes),
  );
}

const call = fc.record(
  { deadlineMs: fc.integer({ min: 1, max: 1_000 }), request: clientRequest },
  { noNullPrototype: true },
);
const registry = fc.record({ term: fc.maxSafeNat(), nodes: registeredNodes }, { noNullPrototype: true });

const CHECKS: readonly Check[] = [
  checkOf(logCommand, encodeLogCommand, decodeLogCommand),
  checkOf(commandResult, encodeCommandResult, decodeCommandResult),
  checkOf(call, encodeClientCall, decodeClientCall),
  checkOf(watchStreamEvent, encodeWatchStreamEvent, decodeWatchStreamEvent),
  checkOf(logStreamEvent, encodeLogStreamEvent, decodeLogStreamEvent),
  checkOf(registry, encodeNodeRegistry, decodeNodeRegistry),
  checkOf(secretRotation, encodeSecretRotation, decodeSecretRotation),
  answerCheck("scan", scanResult),
  answerCheck("getMulti", getMultiResult),
  answerCheck("getLease", getLeaseResult),
  answerCheck("query", queryResult),
  answerCheck("currentState", clusterState),
  answerCheck("getMetrics", nodeMetrics),
  answerCheck("observeLinks", nodeObservation),
];

test("PE1: every message is read as it was written, and damaged bytes are rejected or have one encoding", async () => {
  await searchSeeds(async (seed) => {
    for (const check of CHECKS) await check({ seed, numRuns: RUNS });
  });
});
