import { decodeClientCall, encodeClientAnswer } from "@aspenjs/protocol";
import { AspenError } from "@aspenjs/runtime";
import { expect } from "vitest";
import { ScriptedCluster, set } from "./scripted-cluster.ts";
import { assembleParts } from "../src/connect-client.ts";
import { ClusterAccess } from "../src/connections/cluster-access.ts";
import { limits } from "../src/limits.ts";
import { CallPipeline } from "../src/pipeline/call-pipeline.ts";
import { WriteSession } from "../src/writes/write-session.ts";

export const WRITTEN = { kind: "written", result: { kind: "set", revision: 9 } };
export const EXPIRED = { kind: "sessionExpired" };
export const TOO_EARLY = { kind: "sequenceRefused", reason: "tooFarAhead" };
/** This error proves that an attempt had no effect, and `LOST` does not. */
export const BUSY = new AspenError("resource_exhausted", "the node is busy");
export const LOST = new AspenError("timeout", "no answer");
export const LARGE = "x".repeat(limits.smallRequestBytesMax);

/**
 * A session whose requests wait until the test answers them. A scripted node answers only the greeting.
 * By default each write is sent alone, so that it gets its own answer.
 */
export async function connect(time = {}, batchWritesMax = 1) {
  const cluster = await new ScriptedCluster().start(1);
  const { clock, random } = cluster;
  const transport = await cluster.transport("client");
  const writes = [];
  const openings = [];
  const greet = transport.request.bind(transport);
  transport.request = (peerId, protocol, body, options) => {
    const { request } = decodeClientCall(body);
    if (!/^write|Session$/.test(request.kind)) return greet(peerId, protocol, body, options);
    const { promise, resolve, reject } = Promise.withResolvers();
    /** By default, enough time passes after the response for the client to retry. */
    const answer = (outcome, thenMs = 2 * limits.backOffBaseMsMax) => {
      if (outcome instanceof AspenError) reject(outcome);
      else resolve(encodeClientAnswer(request.kind, outcome));
      return clock.advance(thenMs);
    };
    (request.kind.endsWith("Session") ? openings : writes).push({ ...request, answer, timeoutMs: options.deadlineMs });
    return promise;
  };
  const access = new ClusterAccess({ transport, random });
  access.use(cluster.ticket());
  const { driver } = assembleParts({ transport, clock, random }, access);
  await clock.settle(driver.run({ repeatability: "repeatable" }, (call) => driver.connect(call)));
  const session = new WriteSession(driver, clock, time, { below: () => 0 }, batchWritesMax);
  const pipeline = new CallPipeline({ driver, session, clock });
  /** The `outcome` of the returned object becomes the result or the error. */
  const write = (command, options = { deadlineMs: 60_000 }, storing) => {
    const state = { outcome: "pending" };
    const note = (outcome) => void (state.outcome = outcome);
    pipeline
      .write(typeof command === "string" ? set(command) : command, options, storing && { command: storing })
      .then(note, note);
    return state;
  };
  /** Each attempt as `key session:sequence`, followed by the numbers that it must come after. */
  const sent = () =>
    writes.map(({ command, session: { sessionId, sequence, after } }) =>
      [command.key ?? command.kind, `${sessionId}:${sequence}`, ...(after ? ["after", ...after] : [])].join(" "),
    );
  return { clock, driver, session, pipeline, writes, openings, write, sent };
}

/** The session has the id 7, and has used the number 1. */
export async function open(time, batchWritesMax) {
  const scene = await connect(time, batchWritesMax);
  const first = scene.write("first");
  await scene.openings.pop().answer(7);
  await scene.writes.pop().answer(WRITTEN);
  expect(first.outcome).toEqual(WRITTEN.result);
  return scene;
}
