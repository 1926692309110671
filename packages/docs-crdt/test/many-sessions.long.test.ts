import type { PeerEvent, ProtocolHandlers, Transport } from "@aspenjs/ports";
import { createVirtualClock, SeededRandom } from "@aspenjs/runtime/deterministic";
import { expect, test } from "vitest";
import { createMemoryDocument } from "../src/memory/create-memory-document.ts";
import { DocumentSync } from "../src/sync/document-sync.ts";
import { encodePeerMessage } from "../src/sync/peer-message.ts";
import { provePeer } from "../src/sync/peer-proof.ts";

const SESSIONS = 10_000;
/** Every tenth peer has a ticket. */
const STRANGERS = 9_000;

test("DY2: 10,000 sessions leave nothing behind, and those without a grant are refused and counted", async () => {
  const clock = createVirtualClock();
  const connected = new Set<string>();
  let handlers: ProtocolHandlers = {};
  let onEvent = (_event: PeerEvent): void => {};
  const transport = {
    localPeerId: "here",
    handle: (_protocol: string, given: ProtocolHandlers) => (handlers = given),
    onPeerEvent: (listener: typeof onEvent) => {
      onEvent = listener;
      return () => {};
    },
    get connectedPeers() {
      return [...connected];
    },
    request: () => Promise.reject(new Error("no peer answers")),
  } as unknown as Transport;
  const sync = new DocumentSync({ transport, clock, random: new SeededRandom(1) });
  const document = createMemoryDocument();
  const reader = createMemoryDocument({ ticket: document.createTicket({ grants: [{ access: "read" }] }) });
  sync.add(document);
  const strange = provePeer(createMemoryDocument().replica, "peer", "here");
  const before = document.fingerprint;
  for (let session = 0; session < SESSIONS; session += 1) {
    const peerId = `peer-${session}`;
    connected.add(peerId);
    onEvent({ kind: "connected", peerId });
    const isReader = session % 10 === 0;
    const proof = isReader ? provePeer(reader.replica, peerId, "here") : strange;
    const body = encodePeerMessage({
      document: document.id,
      proof,
      prefixes: [""],
      message: { entries: [], parts: [] },
    });
    const answer = handlers.onRequest?.({ peerId, body, signal: AbortSignal.abort() }).catch(() => "refused");
    // Some leave before they get the answer.
    if (session % 3 > 0) await answer;
    connected.delete(peerId);
    onEvent({ kind: "disconnected", peerId });
    await answer;
  }
  expect(sync.refusedCount).toBe(STRANGERS);
  expect([sync.statusOf(document), document.fingerprint]).toEqual([[], before]);
  expect(clock.pendingTimers).toBeLessThan(3);
});
