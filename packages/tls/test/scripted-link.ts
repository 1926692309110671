import type { PeerGate, ProtocolHandlers } from "@aspenjs/ports";
import { Ticker } from "@aspenjs/runtime/internal";
import { FRAME_KINDS } from "../src/frames/frame-kind.ts";
import { INSTANCE, frame, framesIn, helloFrame, type DecodedFrame } from "../src/testing/frames.ts";
import { resolveLimits, type TransportLimits } from "../src/limits.ts";
import { ByteBudget } from "../src/protocols/byte-budget.ts";
import { ProtocolRegistry } from "../src/protocols/protocol-registry.ts";
import { RefusalLog } from "../src/protocols/refusal-log.ts";
import type { LinkReceiver, SessionLink } from "../src/session-backend.ts";
import { PeerSessions } from "../src/sessions/peer-sessions.ts";
import { createVirtualClock, type VirtualClock } from "@aspenjs/runtime/deterministic";
import { ServingTraffic } from "../src/sessions/serving-traffic.ts";
import type { Session } from "../src/sessions/session.ts";

/** A link whose other end is the test. */
export class ScriptedLink implements SessionLink {
  readonly peerId: string;
  readonly isDialer: boolean;
  readonly writes: Uint8Array[] = [];
  isWritable = true;
  isClosed = false;
  #receiver: LinkReceiver | undefined;
  #onPing: ((id: number) => void) | undefined;

  constructor(peerId: string, isDialer: boolean) {
    this.peerId = peerId;
    this.isDialer = isDialer;
  }

  attach(receiver: LinkReceiver): void {
    this.#receiver = receiver;
  }

  write(bytes: Uint8Array): boolean {
    this.writes.push(bytes);
    if (this.#onPing !== undefined) {
      for (const { kind, id } of framesIn(bytes)) if (kind === "ping") this.#onPing(id);
    }
    return this.isWritable;
  }

  /** Answers pings at once, as large bodies need it, and leaves them out of `takeFrames`. */
  answerPings(onPing = (id: number): void => this.feed(frame(FRAME_KINDS.pong, id))): void {
    this.#onPing = onPing;
  }

  close(): void {
    this.isClosed = true;
  }

  feed(bytes: Uint8Array): void {
    this.#receiver?.onData(bytes);
  }

  drain(): void {
    this.isWritable = true;
    this.#receiver?.onWritable();
  }

  lose(): void {
    this.#receiver?.onClosed();
  }

  /** The bytes written since the last call, in hexadecimal. */
  takeHex(): string {
    return Buffer.concat(this.writes.splice(0)).toString("hex");
  }

  takeFrames(): DecodedFrame[] {
    const frames = framesIn(Buffer.concat(this.writes.splice(0)));
    return this.#onPing === undefined ? frames : frames.filter(({ kind }) => kind !== "ping");
  }
}

export const LOCAL_ID = "peer-b";
/** Higher than `LOCAL_ID`, so the local side is the decider. */
export const REMOTE_ID = "peer-c";
/** Lower than `LOCAL_ID`, so the peer is the decider. */
export const DECIDER_ID = "peer-a";

export const OPEN_GATE: PeerGate = { mayConnect: () => true, mayUse: () => true };

export interface Script {
  readonly clock: VirtualClock;
  readonly link: ScriptedLink;
  readonly session: Session;
  readonly sessions: PeerSessions;
  readonly events: string[];
  readonly logged: string[];
}

export interface ScriptOptions {
  readonly peerId?: string;
  readonly isDialer?: boolean;
  readonly limits?: Partial<TransportLimits>;
  readonly gate?: PeerGate;
  readonly handlers?: Readonly<Record<string, ProtocolHandlers>>;
}

/** A session over a scripted link, before any frame of the peer. */
export function startScript(options: ScriptOptions = {}): Script {
  const clock = createVirtualClock();
  const limits = resolveLimits(options.limits);
  const registry = new ProtocolRegistry(limits);
  for (const [protocol, handlers] of Object.entries(options.handlers ?? {})) registry.add(protocol, handlers);
  const logged: string[] = [];
  const logger = { log: (_level: string, message: string) => void logged.push(message), child: () => logger };
  const events: string[] = [];
  const sessions = new PeerSessions(
    {
      localPeerId: LOCAL_ID,
      hello: { instance: INSTANCE },
      limits,
      clock,
      logger,
      gate: options.gate ?? OPEN_GATE,
      createTraffic: (context) => new ServingTraffic(context, registry),
      refusals: new RefusalLog(clock, logger, limits.refusalLinesPerSecondMax),
      ticker: new Ticker(clock, limits.sessionTickMs),
      incomingBytes: new ByteBudget(() => limits.incomingBytesTotalMax),
      isDesired: () => false,
    },
    (event) => events.push(`${event.kind} ${event.peerId}`),
  );
  const link = new ScriptedLink(options.peerId ?? REMOTE_ID, options.isDialer ?? true);
  const session = sessions.adopt(link);
  if (session === undefined) throw new Error("the session was not adopted");
  return { clock, link, session, sessions, events, logged };
}

/** An open session over a scripted link. The frames of its handshake are already taken, and its first ping answered. */
export async function openScript(options: ScriptOptions = {}): Promise<Script> {
  const script = startScript(options);
  script.link.feed(helloFrame());
  if (!script.session.isDecider) script.link.feed(frame(FRAME_KINDS.accept, 0));
  await script.clock.advance(0);
  for (const { kind, id } of script.link.takeFrames()) {
    if (kind === "ping") script.link.feed(frame(FRAME_KINDS.pong, id));
  }
  return script;
}
