import type { PeerGate, TransportStream } from "@aspenjs/ports";
import { AspenError } from "@aspenjs/runtime";
import { sleep } from "@aspenjs/runtime/internal";
import { beforeEach, describe, expect, test } from "vitest";
import { resolveLimits, type Endpoint, type TransportLimits } from "@aspenjs/tls/internal";
import { createMemoryNetwork, type MemoryNetwork } from "@aspenjs/tls/internal/memory";
import { RELAYED_PROTOCOL, RELAY_PROTOCOL, Relay, relayHeader } from "./relay.ts";

import { OPEN_GATE, PROMPT, addressOf } from "@aspenjs/tls/internal/testing";
import { createVirtualClock, SeededRandom, type VirtualClock } from "@aspenjs/runtime/deterministic";

const codeOf = (error: unknown) => (error instanceof AspenError ? error.code : error);
const CHUNK = new Uint8Array(64 * 1_024);

describe("a relay", () => {
  let clock: VirtualClock;
  let network: MemoryNetwork;

  beforeEach(() => {
    clock = createVirtualClock();
    network = createMemoryNetwork({ clock, random: new SeededRandom(5) });
  });

  interface RelayedPeers {
    readonly relay: Endpoint;
    readonly near: Endpoint;
    readonly far: Endpoint;
    readonly open: (target?: string) => Promise<TransportStream>;
  }

  interface RelayOptions {
    readonly gate?: PeerGate;
    readonly limits?: Partial<TransportLimits>;
    readonly onStream: (stream: TransportStream) => Promise<void>;
  }

  function withRelay({ gate = OPEN_GATE, limits, onStream }: RelayOptions, use: (all: RelayedPeers) => Promise<void>) {
    const run = async (): Promise<void> => {
      const relay = network.createTransport("relay", { gate });
      new Relay(relay, resolveLimits(limits), (peerId) => relay.isDesired(peerId));
      const [near, far] = ["near", "far"].map((name) => network.createTransport(name, { gate: OPEN_GATE }));
      if (near === undefined || far === undefined) throw new Error("there are two peers");
      far.handle(RELAYED_PROTOCOL, { onStream });
      await Promise.all([relay, near, far].map((endpoint) => endpoint.start()));
      await Promise.all([near, far].map((endpoint) => endpoint.connect(addressOf(relay), PROMPT)));
      const open = (target = far.localPeerId) =>
        near.openStream(relay.localPeerId, RELAY_PROTOCOL, relayHeader(target), PROMPT);
      await use({ relay, near, far, open });
      await Promise.all([near, far, relay].map((endpoint) => endpoint.stop()));
    };
    return clock.settle(run());
  }

  const mirror = async (stream: TransportStream): Promise<void> => {
    for await (const chunk of stream) await stream.write(chunk);
    await stream.end();
  };

  /** Reads the stream to its end, and returns how it ended. */
  const endOf = async (stream: TransportStream): Promise<unknown> => {
    try {
      for await (const _chunk of stream);
      return "ended";
    } catch (error) {
      return codeOf(error);
    }
  };

  test("forwards a link between two connected peers, and ends it when they do (TR4)", () =>
    withRelay({ onStream: mirror }, async ({ open, relay, near, far }) => {
      const stream = await open();
      const received: number[] = [];
      await stream.write(Uint8Array.of(1, 2));
      await stream.write(Uint8Array.of(3));
      await stream.end();
      for await (const chunk of stream) received.push(...chunk);
      expect(received).toEqual([1, 2, 3]);
      await sleep(clock, 10);
      expect([near, far].map(({ localPeerId }) => relay.sessionLoad(localPeerId)?.streams)).toEqual([0, 0]);
    }));

  test("refuses unknown peers, itself, and the peer that asks (TR1)", () =>
    withRelay({ onStream: mirror }, async ({ open, relay, near }) => {
      for (const target of ["unknown", relay.localPeerId, near.localPeerId, ""]) {
        expect(await endOf(await open(target)), target).toBe("unavailable");
      }
    }));

  test("has links for desired peers when others use all of theirs (TR2)", () =>
    withRelay({ onStream: mirror, limits: { relayedLinksMax: 1 } }, async ({ open, relay, near }) => {
      const first = await open();
      await first.write(CHUNK);
      expect(await endOf(await open())).toBe("resource_exhausted");
      relay.setDesiredPeers([{ peerId: near.localPeerId, addresses: [] }]);
      const second = await open();
      await second.end();
      expect(await endOf(second)).toBe("ended");
    }));

  test("serves only the peers that its gate allows (TR1)", () => {
    const gate: PeerGate = { mayConnect: () => true, mayUse: (_peerId, protocol) => protocol !== RELAY_PROTOCOL };
    return withRelay({ gate, onStream: mirror }, async ({ open }) => {
      expect(await open().catch(codeOf)).toBe("forbidden");
    });
  });

  test("forwards a limited number of links at a time (TR2)", () =>
    withRelay({ onStream: mirror, limits: { relayedLinksMax: 2 } }, async ({ open }) => {
      const [first] = [await open(), await open()];
      expect(await endOf(await open())).toBe("resource_exhausted");
      await first.end();
      expect(await endOf(first)).toBe("ended");
      await sleep(clock, 10);
      const next = await open();
      await next.end();
      expect(await endOf(next)).toBe("ended");
    }));

  test("holds at most two windows of a link that is not read (TR3)", () =>
    withRelay({ onStream: () => new Promise(() => {}) }, async ({ open, relay, near, far }) => {
      const stream = await open();
      let written = 0;
      const writing = (async () => {
        for (; written < 1_000; written += 1) await stream.write(CHUNK);
      })().catch(codeOf);
      await sleep(clock, 1_000);
      const loads = [near, far].map(({ localPeerId }) => relay.sessionLoad(localPeerId));
      const heldBytes = loads.reduce((sum, load) => sum + (load?.queuedBytes ?? 0) + (load?.streamBytes ?? 0), 0);
      expect(heldBytes).toBeLessThanOrEqual(2 * resolveLimits().streamWindowBytes);
      expect(written).toBeLessThan(64);
      stream.abort(new AspenError("unavailable", "enough"));
      expect(await writing).toBe("unavailable");
    }));

  test("ends the link when one of the peers crashes (TR4)", () =>
    withRelay({ onStream: mirror }, async ({ open, far }) => {
      const stream = await open();
      await stream.write(Uint8Array.of(1));
      await sleep(clock, 10);
      const end = endOf(stream);
      await network.crash(far.localPeerId);
      expect(await end).toBe("unavailable");
    }));
});
