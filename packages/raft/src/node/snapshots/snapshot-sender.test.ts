import type { LogEntry } from "@aspenjs/ports";
import { AspenError, SILENT_LOGGER } from "@aspenjs/runtime";
import { createVirtualClock, SeededRandom } from "@aspenjs/runtime/deterministic";
import { encodeLogCommand } from "@aspenjs/protocol/internal";
import { createMemoryStateMachine } from "@aspenjs/state-machine/memory";
import { createMemoryNetwork } from "@aspenjs/transport/memory";
import { expect, test } from "vitest";
import type { RaftEvent } from "../../core/event.ts";
import { decodeOffer } from "../../wire/snapshot-codec.ts";
import { SnapshotSender } from "./snapshot-sender.ts";

const FOLLOWER = 2;
const action = { kind: "set", key: "a", value: new Uint8Array(1) } as const;
const entry: LogEntry = {
  term: 1,
  index: 1,
  payload: { kind: "command", command: encodeLogCommand({ logTimeMs: 0, action }) },
};

function request(term: number, transfer: number) {
  return { kind: "sendSnapshot", to: FOLLOWER, term, transfer } as const;
}

/** A sender whose snapshots are taken when the test says so, and whose streams are refused. */
async function createSender() {
  const clock = createVirtualClock();
  const machine = createMemoryStateMachine();
  await machine.apply([entry]);
  const taken = Promise.withResolvers<void>();
  const takeSnapshot = machine.takeSnapshot.bind(machine);
  machine.takeSnapshot = () => taken.promise.then(takeSnapshot);
  const network = createMemoryNetwork({ clock, random: new SeededRandom(1) });
  const transport = network.createTransport("leader", { gate: { mayConnect: () => true, mayUse: () => true } });
  const offeredTerms: number[] = [];
  transport.openStream = (_peerId, _protocol, header) => {
    offeredTerms.push(decodeOffer(header).term);
    return Promise.reject(new AspenError("unavailable", "the follower is down"));
  };
  const events: RaftEvent[] = [];
  const sender = new SnapshotSender({
    stateMachine: machine,
    transport,
    protocol: "/test/snapshot/1",
    clock,
    logger: SILENT_LOGGER,
    background: { run: (slice) => slice() },
    peerIdOf: () => "follower",
    purgedIndex: () => 1,
    isOvertaken: () => false,
    onEvent: (event) => events.push(event),
  });
  /** The report comes after some virtual time, and hashing takes turns of the real event loop. */
  const ending = async (): Promise<void> => {
    for (let turn = 0; turn < 10_000 && !events.some(({ kind }) => kind === "snapshotSent"); turn += 1) {
      await clock.advance(10);
    }
  };
  return { sender, events, offeredTerms, taken, ending };
}

test("a transfer of an earlier term that is still ending does not replace the one of this term", async () => {
  const { sender, events, offeredTerms, taken, ending } = await createSender();
  sender.send(request(1, 7));
  sender.abortAll();
  sender.send(request(3, 8));
  taken.resolve();
  await ending();
  expect(offeredTerms).toEqual([3]);
  expect(events).toEqual([
    { kind: "snapshotSending", to: FOLLOWER, transfer: 8, lastIncluded: { term: 1, index: 1 } },
    { kind: "snapshotSent", to: FOLLOWER, transfer: 8, matched: undefined },
  ]);
});

test("a transfer replaces an earlier one to the same node id, of which nothing is reported any more", async () => {
  const { sender, events, offeredTerms, taken, ending } = await createSender();
  sender.send(request(1, 7));
  sender.send(request(1, 8));
  taken.resolve();
  await ending();
  expect(offeredTerms).toEqual([1]);
  expect(events.map((event) => "transfer" in event && event.transfer)).toEqual([8, 8]);
});
