/** Members that have lost each other: real endpoints, peer books on a real disk, gossip and multicast DNS together. */
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { FoundPeer, PeerDiscovery, PeerId, Transport } from "@aspenjs/ports";
import { SigningKey } from "@aspenjs/protocol";
import { SILENT_LOGGER } from "@aspenjs/runtime";
import { createSystemClock, createSystemRandom } from "@aspenjs/runtime/system";
import { createLibp2pTransport, generateIdentity, type Identity } from "@aspenjs/transport/libp2p";
import { afterEach, beforeEach, describe, test } from "vitest";
import { GossipDiscovery } from "../src/announcements/gossip-discovery.ts";
import { PeerBookFile } from "../src/fs/peer-book-file.ts";
import { MdnsDiscovery } from "../src/mdns/mdns-discovery.ts";
import { eventually } from "../src/testing/discovery-harness.ts";
import { reserveUdpPort } from "./reserve-udp-port.ts";

const CLUSTER = "c1";
const MULTICAST_PORT = await reserveUdpPort();
const clock = createSystemClock();
const random = createSystemRandom();
const context = { clusterId: CLUSTER, clock, random, logger: SILENT_LOGGER };

let directory: string;
let identities: readonly Identity[];
let running: Member[];

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), "aspen-members-"));
  identities = await Promise.all([generateIdentity(), generateIdentity(), generateIdentity()]);
  running = [];
});

afterEach(async () => {
  await Promise.all([...running].map((member) => member.stop()));
  await rm(directory, { recursive: true });
});

class Member {
  readonly transport: Transport;
  readonly #file: PeerBookFile;
  readonly #sources: readonly PeerDiscovery[];

  private constructor(transport: Transport, file: PeerBookFile, sources: readonly PeerDiscovery[]) {
    this.transport = transport;
    this.#file = file;
    this.#sources = sources;
  }

  static async start(identity: Identity, port: number, hasMulticast: boolean): Promise<Member> {
    const gate = { mayConnect: () => true, mayUse: () => true };
    const listen = [`/ip4/127.0.0.1/tcp/${port}`];
    const transport = await createLibp2pTransport({ privateKey: identity.privateKey, listen, gate });
    const key = SigningKey.fromIdentity(identity.privateKey);
    const file = await PeerBookFile.open({ ...context, path: join(directory, identity.peerId), key });
    const mayHear = (): boolean => true;
    const gossip = new GossipDiscovery({ ...context, transport, book: file.book.announcements, key, mayHear });
    const multicast = { ...context, peerId: identity.peerId, port: MULTICAST_PORT, isLoopbackUsed: true };
    const sources = hasMulticast ? [gossip, new MdnsDiscovery(multicast)] : [gossip];
    const member = new Member(transport, file, sources);
    running.push(member);
    await transport.start();
    file.book.setDesired(identities.map(({ peerId }) => peerId));
    for (const source of sources) {
      source.setOwnAddresses(transport.addresses);
      await source.start((peer) => member.onFound(peer));
    }
    member.#dialOthers();
    return member;
  }

  get port(): number {
    return Number(this.transport.addresses[0]?.split("/")[4]);
  }

  get connectedPeers(): readonly PeerId[] {
    return this.transport.connectedPeers;
  }

  onFound(peer: FoundPeer): void {
    this.#file.book.note(peer);
    this.#dialOthers();
  }

  async stop(): Promise<void> {
    running.splice(running.indexOf(this), 1);
    for (const source of this.#sources) await source.stop();
    await this.transport.stop();
    const outcome = await this.#file.close();
    if (outcome.kind === "fault") throw new Error(outcome.fault.message);
  }

  #dialOthers(): void {
    const others = identities.filter(({ peerId }) => peerId !== this.transport.localPeerId);
    this.transport.setDesiredPeers(
      others.map(({ peerId }) => ({ peerId, addresses: this.#file.book.addressesOf(peerId) })),
    );
  }
}

/** Starts three members and connects them, so that each has the addresses of the others in its book. */
async function startConnected(): Promise<readonly [Member, Member, Member]> {
  const members = [await start(0), await start(1), await start(2)] as const;
  const [, { transport }] = members;
  for (const other of [members[0], members[2]]) {
    await other.transport.connect(transport.addresses[0] ?? "", { deadlineMs: 20_000 });
  }
  await allConnected();
  return members;
}

function start(index: 0 | 1 | 2, { port = 0, hasMulticast = false } = {}): Promise<Member> {
  const identity = identities[index];
  if (identity === undefined) throw new Error("there are three identities");
  return Member.start(identity, port, hasMulticast);
}

function allConnected(): Promise<void> {
  return eventually(clock, "all members are connected to each other", () => {
    return running.length === 3 && running.every(({ connectedPeers }) => connectedPeers.length === 2);
  });
}

describe("members that were all stopped and have new addresses", () => {
  test("find each other through the one that has kept its address", async () => {
    const members = await startConnected();
    const { port } = members[1];
    await Promise.all(members.map((member) => member.stop()));
    await Promise.all([start(0), start(1, { port }), start(2)]);
    await allConnected();
  });

  test("find each other by multicast when none has kept its address", async () => {
    const members = await startConnected();
    await Promise.all(members.map((member) => member.stop()));
    await Promise.all(([0, 1, 2] as const).map((index) => start(index, { hasMulticast: true })));
    await allConnected();
  });
});
