import { createMemoryDocument } from "@aspenjs/docs-crdt/memory";
import type { TraceLine } from "@aspenjs/simulation";
import { compileHashFunctions, World } from "@aspenjs/simulation/internal";
import { CLUSTER, type SuiteReport } from "../coordination/simulate-coordination.ts";
import { TEXT_EVENTS, TextPeer, type TextRun } from "./text-peer.ts";

const RUN_US_MAX = 180_000_000;
const POLL_US = 500_000;

/**
 * Simulates three peers that edit and compact one Yjs text. Every acknowledged edit must survive compactions and power
 * cuts (DM1, DM7 and DM8 in the SPEC.md of `@aspenjs/docs-crdt`).
 */
export async function simulateTexts(seed: number, onTraceLine?: (line: TraceLine) => void): Promise<SuiteReport> {
  await compileHashFunctions();
  const world = new World({ ...CLUSTER, seed, observers: [], onTraceLine });
  const counts = Object.fromEntries(TEXT_EVENTS.map((event) => [event, 0]));
  const count = (event: string): void => {
    counts[event] = (counts[event] ?? 0) + 1;
    world.trace.note("call", event, "");
  };
  const run: TextRun = { world, peers: [], letters: new Map(), count };
  const owner = createMemoryDocument({ random: world.random.child("owner") });
  for (const name of ["t1", "t2", "t3"]) run.peers.push(new TextPeer(run, name, () => owner.createTicket()));
  await world.failOnRejections(() => check(run));
  return { violation: world.violation, traceHash: world.trace.digest(world.time.eventCount), counts };
}

async function check({ world, peers, letters }: TextRun): Promise<void> {
  const isSettled = (): boolean =>
    peers.every(({ lastDoc }) => lastDoc !== undefined) &&
    new Set(peers.map(({ document }) => document.fingerprint)).size === 1;
  while (world.violation === undefined && !isSettled()) {
    if (world.time.nowUs > RUN_US_MAX) world.fail("texts", "the copies stay different");
    await world.time.pass(POLL_US);
  }
  await world.time.pass(POLL_US);
  for (const peer of world.violation === undefined ? peers : []) {
    const text = (await peer.openText()).doc.getText().toJSON();
    for (const [letter, state] of letters) {
      if (state === (text.includes(letter) ? "deleted" : "typed")) {
        world.fail("texts", `${letter} was ${state}, and that edit is lost`);
      }
    }
    if (text !== peer.lastDoc?.getText().toJSON()) world.fail("texts", "an open text differs from the stored one");
  }
}
