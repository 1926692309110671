import { AspenError } from "@aspenjs/runtime";
import { createVirtualClock, SeededRandom } from "@aspenjs/runtime/deterministic";
import { createMemoryNetwork } from "@aspenjs/transport/memory";
import { expect, test } from "vitest";
import type { SharedDocument } from "../src/document/shared-document.ts";
import { createMemoryDocument } from "../src/memory/create-memory-document.ts";
import type { EntryGossip, GossipListener, GossipVerdict } from "../src/ports/entry-gossip.ts";
import { encodeMessage } from "../src/reconciliation/message.ts";
import { DocumentSync } from "../src/sync/document-sync.ts";
import { sampleEntry } from "./sample-documents.ts";

const NAMES = ["a", "b", "c", "d", "e", "f"];
const clock = createVirtualClock();
const network = createMemoryNetwork({ clock, random: new SeededRandom(1) });

/** Delivers every message to all, except to a peer that is deaf. */
class Gossip {
  readonly listeners = new Map<string, GossipListener>();
  readonly verdicts: GossipVerdict[] = [];
  messageCount = 0;
  deaf = "";

  of(name: string): EntryGossip {
    return {
      join: (_document, onMessage) => {
        this.listeners.set(name, onMessage);
        return () => this.listeners.delete(name);
      },
      publish: (_document, message) => {
        this.messageCount += 1;
        clock.setTimer(1, () => {
          for (const [other, onMessage] of this.listeners) {
            if (other !== name && other !== this.deaf) this.verdicts.push(onMessage(message, name));
          }
        });
      },
      peersOf: () => [...this.listeners.keys()].filter((other) => other !== name),
    };
  }
}

test("DY5: a change goes to many peers in one message, and to those that missed it by comparing", async () => {
  const gossip = new Gossip();
  const wallMs = (): number => clock.wallMs();
  const owner = createMemoryDocument({ wallMs });
  const copies: SharedDocument[] = [];
  const transports = [];
  for (const name of NAMES) {
    const transport = network.createTransport(name, { gate: { mayConnect: () => true, mayUse: () => true } });
    const sync = new DocumentSync({ transport, clock, random: new SeededRandom(name.codePointAt(0) ?? 0) });
    await transport.start();
    for (const other of transports) {
      await clock.settle(transport.connect(network.addressOf(other.localPeerId), { deadlineMs: 5_000 }));
    }
    transports.push(transport);
    const copy = copies.length === 0 ? owner : createMemoryDocument({ wallMs, ticket: owner.createTicket() });
    copies.push(copy);
    sync.add(copy, { gossip: gossip.of(name) });
  }
  await clock.advance(10_000);
  const valuesOf = (key: string): Promise<readonly (string | undefined)[]> =>
    Promise.all(copies.map((copy) => copy.readText(key)));

  await owner.put("key", "1");
  await clock.advance(20);
  expect(await valuesOf("key")).toEqual(NAMES.map(() => "1"));
  expect([gossip.messageCount, gossip.verdicts]).toEqual([1, NAMES.slice(1).map(() => "news")]);

  gossip.deaf = "f";
  await copies[1]?.put("key", "2");
  await clock.advance(20);
  expect((await valuesOf("key")).at(-1)).toBe("1");
  await clock.advance(10_000);
  expect(await valuesOf("key")).toEqual(NAMES.map(() => "2"));

  // Too much for gossip.
  const value = "v".repeat(4_000);
  await owner.write(Array.from({ length: 10 }, (_, index) => ({ kind: "put", key: `large/${index}`, value })));
  await clock.advance(1_000);
  expect(await valuesOf("large/9")).toEqual(NAMES.map(() => value));
  // Two changes, and what the deaf peer has told the others after it had compared its copy.
  expect(gossip.messageCount).toBe(3);

  const forged = encodeMessage({ entries: [sampleEntry({ kind: "delete" }).bytes], parts: [] });
  const receive = gossip.listeners.get("a");
  expect([receive?.(forged), receive?.(new Uint8Array(9)), receive?.(new Uint8Array(100_000))]).toEqual(
    Array.from({ length: 3 }, () => "invalid"),
  );
});

test("DY5: a copy without room takes no change by gossip", async () => {
  const gossip = new Gossip();
  const asked: string[] = [];
  const admitEntries = (_byteLength: number, peer: string): void => {
    asked.push(peer);
    throw new AspenError("resource_exhausted", "no room");
  };
  const owner = createMemoryDocument();
  const full = createMemoryDocument({
    ticket: owner.createTicket(),
    room: { admitEntries, admitWrite: async () => {} },
  });
  for (const [name, copy] of Object.entries({ owner, full })) {
    const transport = network.createTransport(name, { gate: { mayConnect: () => true, mayUse: () => true } });
    new DocumentSync({ transport, clock, random: new SeededRandom(1) }).add(copy, { gossip: gossip.of(name) });
  }
  await owner.put("key", "1");
  await clock.advance(20);
  expect([asked, gossip.verdicts, full.list()]).toEqual([["owner"], ["known"], []]);
});
