/** Peers that know the cluster secret, an old proof, or a ticket for other keys. */
import { multiaddr } from "@multiformats/multiaddr";
import type { AspenClient } from "@aspenjs/client";
import { ANNOUNCEMENT_PROTOCOL, limits, signAnnouncement, SigningKey } from "@aspenjs/discovery";
import { clientTicketBytes, encodeClientCall, PROTOCOL_IDS } from "@aspenjs/protocol";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { eventually } from "../src/bounded-wait.ts";
import { CountingWriter } from "../src/counting-writer.ts";
import { linesAbout } from "../src/node-log.ts";
import { ProcessCluster, type NodeProcess } from "../src/process-cluster.ts";
import { Stranger } from "./hostile/stranger.ts";

const LINE_MS_MAX = 30_000;
const FLOOD_ANNOUNCEMENTS = 20_000;
/** Position of the key in an announcement, after its version and the heads of its lists. */
const KEY_OFFSET = 4;
const KEY_BYTES = 32;
const OUTSIDER_ID = 9;

let cluster: ProcessCluster;
let client: AspenClient;
let writer: CountingWriter;
const strangers: Stranger[] = [];

beforeAll(async () => {
  cluster = await ProcessCluster.form(3);
  client = await cluster.connect({ deadlineMs: 60_000 });
  writer = new CountingWriter(client.store, "counter");
  await writer.start();
}, 200_000);

afterAll(async () => {
  await writer.stop();
  await Promise.all(strangers.map((stranger) => stranger.close()));
  await cluster.close();
}, 90_000);

async function enter(): Promise<Stranger> {
  const stranger = await Stranger.create();
  strangers.push(stranger);
  return stranger;
}

async function expectLine(node: NodeProcess, stranger: Stranger, text: string): Promise<void> {
  await eventually(LINE_MS_MAX, `node ${node.nodeId} logs ${text}`, () =>
    linesAbout(node, stranger.peerId).some((line) => line.includes(text)),
  );
}

describe("admission", () => {
  test("a proof that was accepted once is refused afterwards, from the same peer and from others", async () => {
    const node = cluster.node(1);
    const insider = await enter();
    const nodePeer = await insider.meet(node.address);
    const proof = await insider.proofFor(nodePeer, cluster.secret, OUTSIDER_ID);
    expect(await insider.ask(nodePeer, PROTOCOL_IDS.admission, proof)).toBe("answered");
    expect(await insider.ask(nodePeer, PROTOCOL_IDS.admission, proof)).toBe("unauthorized");
    await insider.proofFor(nodePeer, cluster.secret, OUTSIDER_ID);
    expect(await insider.ask(nodePeer, PROTOCOL_IDS.admission, proof)).toBe("unauthorized");

    const eavesdropper = await enter();
    await eavesdropper.meet(node.address);
    await eavesdropper.proofFor(nodePeer, cluster.secret, OUTSIDER_ID);
    expect(await eavesdropper.ask(nodePeer, PROTOCOL_IDS.admission, proof)).toBe("unauthorized");
    await expectLine(node, eavesdropper, "a peer without the cluster secret was refused");
  }, 60_000);
});

describe("announcements", () => {
  const statement = (sequence: number) => ({
    sequence,
    expiresAtWallMs: Date.now() + limits.announcementValidMs,
    addresses: ["/ip4/127.0.0.1/tcp/9"],
  });
  const ownKey = () => SigningKey.fromSeed(crypto.getRandomValues(new Uint8Array(KEY_BYTES)));

  test("of an unauthenticated peer are ignored", async () => {
    const stranger = await enter();
    const node = cluster.node(2);
    const nodePeer = await stranger.meet(node.address);
    await stranger.tell(nodePeer, ANNOUNCEMENT_PROTOCOL, signAnnouncement(statement(1), ownKey(), cluster.clusterId));
    await expectLine(node, stranger, `forbidden | ${ANNOUNCEMENT_PROTOCOL}`);
  }, 60_000);

  test("cannot speak for a member, even when the sender knows the secret", async () => {
    const node = cluster.node(2);
    const victim = cluster.node(3);
    const insider = await enter();
    const nodePeer = await insider.meet(node.address);
    expect(await insider.proveItself(nodePeer, cluster.secret, OUTSIDER_ID)).toBe("answered");
    const forged = signAnnouncement(statement(Date.now() * 2), ownKey(), cluster.clusterId);
    const victimKey = multiaddr(`/p2p/${victim.record.peerId}`).bytes.subarray(-KEY_BYTES);
    forged.set(victimKey, KEY_OFFSET);
    await insider.tell(nodePeer, ANNOUNCEMENT_PROTOCOL, forged);
    await expectLine(node, insider, "an announcement was refused | forged");
  }, 60_000);

  test("in a flood cost the cluster nothing, and its log one line", async () => {
    const node = cluster.node(2);
    const insider = await enter();
    const nodePeer = await insider.meet(node.address);
    expect(await insider.proveItself(nodePeer, cluster.secret, OUTSIDER_ID)).toBe("answered");
    const key = ownKey();
    const said = Array.from({ length: 64 }, (_, count) =>
      signAnnouncement(statement(count + 1), key, cluster.clusterId),
    );
    for (let count = 0; count < FLOOD_ANNOUNCEMENTS; count += 1) {
      await insider.tell(nodePeer, ANNOUNCEMENT_PROTOCOL, said[count % said.length] ?? new Uint8Array());
    }
    await expectLine(node, insider, "an announcement was refused | flooded");
    await writer.advancedBy(50);
    const lines = linesAbout(node, insider.peerId).filter((line) => line.includes("announcement"));
    expect(lines).toEqual(["an announcement was refused | flooded"]);
  }, 120_000);
});

describe("tickets", () => {
  const hello = (ticket: string): Uint8Array => {
    const outcome = clientTicketBytes(ticket);
    if (outcome.kind === "refused") throw new Error(`the ticket is ${outcome.reason}`);
    return outcome.bytes;
  };

  test("open the keys that they are for, until they are revoked", async () => {
    const ticket = await client.issueTicket({ access: "write", keyPrefixes: ["mine/"] });
    const node = cluster.node(1);
    const holder = await enter();
    const nodePeer = await holder.meet(node.address);
    const get = (key: string) =>
      holder.ask(
        nodePeer,
        PROTOCOL_IDS.client,
        encodeClientCall({ deadlineMs: 10_000, request: { kind: "get", key, consistency: "linearizable" } }),
      );
    expect(await holder.greet(nodePeer, hello(ticket))).toBe("answered");
    expect([await get("mine/1"), await get("counter"), await get("min")]).toEqual([
      "answered",
      "forbidden",
      "forbidden",
    ]);
    await client.revokeTicket(ticket);
    // Its connection may be closed before its next request is refused.
    await vi.waitFor(async () => expect(await get("mine/1")).not.toBe("answered"), { timeout: LINE_MS_MAX });
    const next = await enter();
    await next.meet(node.address);
    expect(await next.greet(nodePeer, hello(ticket))).toBe("unauthorized");
  }, 60_000);
});

test("no write has failed meanwhile", async () => {
  await writer.advancedBy(20);
  expect((await writer.stop()).errors).toEqual([]);
});
