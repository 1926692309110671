import type { PeerId, SendOutcome, Transport } from "@aspenjs/ports";
import { assert } from "@aspenjs/runtime/internal";
import { NEVER, type Ratio, type SeededRandom } from "@aspenjs/runtime/deterministic";
import { decorate } from "../decorate.ts";
import type { SimulatedProcess } from "../machine/simulated-process.ts";

/** Faults of one-way messages. `Transport` promises order and no duplicates, but consensus must not rely on that. */
export interface MessageFaults {
  readonly loss: Ratio;
  readonly duplication: Ratio;
  readonly delay: Ratio;
  readonly delayUsMax: number;
}

export const NO_MESSAGE_FAULTS: MessageFaults = { loss: NEVER, duplication: NEVER, delay: NEVER, delayUsMax: 1 };

export interface MessageCounts {
  sent: number;
  lost: number;
  duplicated: number;
  reordered: number;
}

export interface LossyTransportInit {
  readonly transport: Transport;
  readonly process: SimulatedProcess;
  readonly random: SeededRandom;
  /** Returns the current fault rates. It is called anew for every message. */
  readonly faults: () => MessageFaults;
  readonly counts: MessageCounts;
  /** Called before a message may be lost, duplicated or delayed. */
  readonly onSend: (peerId: PeerId, protocol: string, body: Uint8Array) => void;
}

const UNCHANGED = [
  ...(["localPeerId", "addresses", "connectedPeers", "start", "stop", "handle", "connect", "probe"] as const),
  ...(["setDesiredPeers", "disconnect", "onPeerEvent", "request", "openStream"] as const),
];

/** A transport that loses, duplicates and reorders one-way messages. Requests and streams are not affected. */
export function createLossyTransport(init: LossyTransportInit): Transport {
  const { transport } = init;
  return decorate(transport, UNCHANGED, {
    send: (peerId: PeerId, protocol: string, body: Uint8Array) =>
      sendWithFaults(init, peerId, protocol, body, () => transport.send(peerId, protocol, body)),
    sendBulk(peerId: PeerId, protocol: string, pieces: readonly Uint8Array[]): SendOutcome {
      assert(transport.sendBulk !== undefined, "the transport in memory sends bulk data");
      const pass = transport.sendBulk.bind(transport, peerId, protocol, pieces);
      return sendWithFaults(init, peerId, protocol, Buffer.concat(pieces), pass);
    },
  });
}

function sendWithFaults(
  init: LossyTransportInit,
  peerId: PeerId,
  protocol: string,
  body: Uint8Array,
  pass: () => SendOutcome,
): SendOutcome {
  const { process, random, counts } = init;
  const { loss, duplication, delay, delayUsMax } = init.faults();
  if (!process.operate()) return "queued";
  init.onSend(peerId, protocol, body);
  counts.sent += 1;
  if (random.chance(loss)) {
    counts.lost += 1;
    return "queued";
  }
  if (random.chance(duplication)) {
    counts.duplicated += 1;
    pass();
  }
  if (random.chance(delay)) {
    counts.reordered += 1;
    process.clock.setTimer(random.below(delayUsMax) / 1_000, pass);
    return "queued";
  }
  return pass();
}
