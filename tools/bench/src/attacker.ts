/** A process that floods nodes on command, knowing only their addresses. */
import { setTimeout as sleep } from "node:timers/promises";
import { HostilePeer } from "@aspenjs/e2e/hostile-peer";
import { frame, KIND, varint } from "@aspenjs/e2e/session-frame";
import { SocketSwarm, type SocketManner } from "@aspenjs/e2e/socket-swarm";
import { Stranger } from "@aspenjs/e2e/stranger";
import { inParallel, repeat } from "./harness/callers.ts";
import { offer } from "./harness/child-program.ts";

type Attack = (address: string) => Promise<void>;
export type Attacker = typeof functions;

const MANNERS: readonly SocketManner[] = ["silent", "garbage", "dribbling"];
const HALF_OPEN_PER_NODE = 334;
const HALF_OPEN_MS = 5_000;
const REQUESTS_AT_ONCE = 32;
const ROUND_MS = 100;
const CLIENT_PROTOCOL = "/aspen/client/1";

const addresses = process.argv.slice(2);
/** The counts since the process started. `turnedAway` counts attempts that ended before a session existed. */
const counts = { halfOpenConnections: 0, hugeFrames: 0, requestsWithoutTicket: 0, turnedAway: 0 };
let isAttacking = false;
let running: Promise<unknown> = Promise.resolve();

/** The kinds of attack. Each function runs one round against one node. */
const ATTACKS: Readonly<Record<string, Attack>> = {
  halfOpenConnections: async (address) => {
    const manners = repeat(HALF_OPEN_PER_NODE, (position) => MANNERS[position % MANNERS.length] ?? "silent");
    const swarm = new SocketSwarm(address, manners);
    counts.halfOpenConnections += HALF_OPEN_PER_NODE;
    for (let waitedMs = 0; waitedMs < HALF_OPEN_MS && isAttacking; waitedMs += ROUND_MS) await sleep(ROUND_MS);
    swarm.close();
  },
  hugeFrames: async (address) => {
    const peer = await HostilePeer.create();
    try {
      const session = await peer.openSession(address);
      await session.greet();
      session.send(varint(2 ** 32), frame(KIND.message, 0));
      counts.hugeFrames += 1;
      await session.goodbye(HALF_OPEN_MS);
    } finally {
      await peer.close();
    }
  },
  requestsWithoutTicket: async (address) => {
    const stranger = await Stranger.create();
    try {
      const node = await stranger.meet(address);
      for (let round = 0; round < 20 && isAttacking; round += 1) {
        const body = new Uint8Array(1_000);
        const asked = inParallel(REQUESTS_AT_ONCE, () => stranger.ask(node, CLIENT_PROTOCOL, body));
        counts.requestsWithoutTicket += (await asked).length;
        await sleep(ROUND_MS);
      }
    } finally {
      await stranger.close();
    }
  },
};

async function keepOn(attack: Attack, address: string): Promise<void> {
  while (isAttacking) {
    // Any refusal is expected here.
    await attack(address).catch(() => (counts.turnedAway += 1));
    await sleep(ROUND_MS);
  }
}

const functions = {
  start(): void {
    isAttacking = true;
    running = Promise.all(Object.values(ATTACKS).flatMap((attack) => addresses.map((to) => keepOn(attack, to))));
  },
  async stop() {
    isAttacking = false;
    await running;
    return counts;
  },
};
offer(functions);
