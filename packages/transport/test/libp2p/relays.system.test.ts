import type { TransportStream } from "@aspenjs/ports";
import { AspenError } from "@aspenjs/runtime";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import type { Endpoint } from "@aspenjs/tls/internal";
import { createLibp2pTransport } from "../../src/libp2p/create-libp2p-transport.ts";
import { generateIdentity, type Identity } from "@aspenjs/tls/internal/system";
import { createSystemClock } from "@aspenjs/runtime/system";
import type { Libp2pTransportOptions } from "../../src/links/transport-options.ts";
import { RELAYED_PROTOCOL, RELAY_PROTOCOL } from "../../src/relay.ts";
import {
  ECHO,
  OPEN_GATE,
  PROMPT,
  addressOf,
  echo,
  eventually,
  isConnected,
  patternedBytes,
} from "@aspenjs/tls/internal/testing";

const TCP = "/ip4/127.0.0.1/tcp/0";
const clock = createSystemClock();
const codeOf = (error: unknown) => (error instanceof AspenError ? error.code : error);

/** The hidden endpoints listen on no port, so they can be reached only through a relay. */
describe("two hidden endpoints", () => {
  const started: Endpoint[] = [];
  let identity: Identity;
  let relay: Endpoint;
  let relayedAddress: string;

  async function start(options: Partial<Libp2pTransportOptions>): Promise<Endpoint> {
    const endpoint = await createLibp2pTransport({ listen: [], gate: OPEN_GATE, ...options });
    endpoint.handle(ECHO, echo);
    await endpoint.start();
    started.push(endpoint);
    return endpoint;
  }

  const startHidden = (): Promise<Endpoint> => start({ listen: [relayedAddress] });

  async function startRelay(listen: string): Promise<void> {
    relay = await start({ listen: [listen], privateKey: identity.privateKey, isRelay: true });
    relayedAddress = `${addressOf(relay)}/p2p-circuit`;
  }

  beforeEach(async () => {
    identity = await generateIdentity();
    await startRelay(TCP);
  });

  afterEach(async () => {
    await Promise.all(started.splice(0).map((endpoint) => endpoint.stop()));
  });

  test("connect through a relay and authenticate each other", async () => {
    const [left, right] = [await startHidden(), await startHidden()];
    expect(right.addresses).toEqual([`${relayedAddress}/p2p/${right.localPeerId}`]);
    await eventually(clock, () => isConnected(relay, left) && isConnected(relay, right));
    expect(await left.connect(addressOf(right), PROMPT)).toBe(right.localPeerId);
    for (const body of [patternedBytes(3), patternedBytes(1_500_000)]) {
      expect(Buffer.compare(await left.request(right.localPeerId, ECHO, body, PROMPT), body)).toBe(0);
    }
    expect(isConnected(right, left)).toBe(true);
  });

  test("connect again after a restart of the relay", async () => {
    const [left, right] = [await startHidden(), await startHidden()];
    const desire = (peer: Endpoint) => [{ peerId: peer.localPeerId, addresses: peer.addresses }];
    left.setDesiredPeers(desire(right));
    right.setDesiredPeers(desire(left));
    await eventually(clock, () => isConnected(left, right) && isConnected(right, left));
    const lost = Promise.withResolvers<void>();
    left.onPeerEvent(({ kind, peerId }) => kind === "disconnected" && peerId === right.localPeerId && lost.resolve());
    const listen = addressOf(relay).replace(/\/p2p\/.*/, "");
    await relay.stop();
    await lost.promise;
    await startRelay(listen);
    await eventually(clock, () => isConnected(left, right) && isConnected(right, left), 60_000);
  });

  test("notice a relay that connects them to another peer", async () => {
    const impostor = await start({ listen: [TCP] });
    const dishonest = await createLibp2pTransport({ listen: [TCP], gate: OPEN_GATE });
    dishonest.handle(RELAY_PROTOCOL, {
      onStream: async (near: TransportStream) => {
        const far = await dishonest.openStream(hidden.localPeerId, RELAYED_PROTOCOL, new Uint8Array(0), PROMPT);
        const forward = async (from: TransportStream, to: TransportStream): Promise<void> => {
          for await (const chunk of from) await to.write(chunk);
          await to.end();
        };
        await Promise.all([forward(near, far), forward(far, near)]);
      },
    });
    await dishonest.start();
    started.push(dishonest);
    const hidden = await start({ listen: [`${addressOf(dishonest)}/p2p-circuit`] });
    await eventually(clock, () => isConnected(dishonest, hidden));
    const caller = await start({});
    const address = `${addressOf(dishonest)}/p2p-circuit/p2p/${impostor.localPeerId}`;
    expect(await caller.connect(address, PROMPT).catch(codeOf)).toBe("unavailable");
    expect(caller.connectedPeers).toEqual([dishonest.localPeerId]);
  });

  test("cannot connect through an endpoint that is not a relay", async () => {
    const plain = await start({ listen: [TCP] });
    const hidden = await start({ listen: [`${addressOf(plain)}/p2p-circuit`] });
    await eventually(clock, () => isConnected(plain, hidden));
    const caller = await start({});
    expect(await caller.connect(addressOf(hidden), PROMPT).catch(codeOf)).toBe("unavailable");
  });
});
