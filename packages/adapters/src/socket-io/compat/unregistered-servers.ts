/**
 * Tracks the Socket.IO servers of release 0.4.0, and sends them the heartbeats that they expect.
 *
 * These servers use the same topics as current ones, but do not register under a lease, and their messages have no
 * `serverId`. Each sends a heartbeat to its namespaces every five seconds, and counts every server that has written to a
 * namespace in the last ten seconds.
 */
import type { CancelTimer, Clock } from "@aspenjs/runtime";
import { MessageType } from "socket.io-adapter";
import { EMITTER_UID, type Content, type Message } from "../messages.ts";

/** An unregistered server counts as gone after this much silence, as it does among the servers of its own release. */
const SILENCE_MS_MAX = 10_000;
const SWEEP_MS = 1_000;
/** The least time between two responses to heartbeats. With a heartbeat every 5 s, this server is never silent for 10 s. */
const HEARTBEAT_PAUSE_MS = 2_500;

interface Deps {
  readonly clock: Pick<Clock, "nowMs" | "setTimer">;
  readonly send: (namespaceName: string, content: Content) => void;
  readonly onGone: (id: string) => void;
}

/** Returns the id of the server that has sent the message. An unregistered server is known only by its `uid`. */
export function senderOf({ serverId, uid }: Message): string {
  return serverId ?? uid;
}

export class UnregisteredServers {
  readonly #deps: Deps;
  /** When each unregistered server was last heard, by namespace and then by the server's id. */
  readonly #heardAtMs = new Map<string, Map<string, number>>();
  /** When this server last responded to a heartbeat, for each of its own namespaces. */
  readonly #respondedAtMs = new Map<string, number>();
  #cancelSweep: CancelTimer | undefined;

  constructor(deps: Deps) {
    this.#deps = deps;
  }

  /** Asks the unregistered servers to announce themselves. All respond, because every server has the namespace "/". */
  discover(): void {
    this.#deps.send("/", { type: MessageType.INITIAL_HEARTBEAT });
  }

  idsIn(namespaceName: string): Iterable<string> {
    return this.#heardAtMs.get(namespaceName)?.keys() ?? [];
  }

  /** Returns this server's `uid` for a message. It poses as an emitter in a namespace in which it must not be counted. */
  uidIn(namespaceName: string, serverId: string): string {
    return this.#respondedAtMs.has(namespaceName) ? serverId : EMITTER_UID;
  }

  addNamespace(name: string): void {
    this.#respondedAtMs.set(name, -Infinity);
    if (this.#heardAtMs.size > 0) this.#deps.send(name, { type: MessageType.INITIAL_HEARTBEAT });
  }

  removeNamespace(name: string): void {
    if (this.#heardAtMs.size > 0) this.#deps.send(name, { type: MessageType.ADAPTER_CLOSE });
    this.#respondedAtMs.delete(name);
  }

  /** Notes the sender of the message if it is an unregistered server, and sends a heartbeat if one is due. */
  receive({ type, nsp, uid, serverId }: Message): void {
    if (serverId !== undefined || typeof uid !== "string" || uid === EMITTER_UID) return;
    if (type === MessageType.ADAPTER_CLOSE) return this.#forget(nsp, uid);
    const { clock, send } = this.#deps;
    const nowMs = clock.nowMs();
    const isFirst = this.#heardAtMs.size === 0;
    this.#heardAtMs.set(nsp, (this.#heardAtMs.get(nsp) ?? new Map<string, number>()).set(uid, nowMs));
    this.#cancelSweep ??= clock.setTimer(SWEEP_MS, () => this.#sweep());
    if (isFirst) for (const name of this.#respondedAtMs.keys()) send(name, { type: MessageType.INITIAL_HEARTBEAT });
    const respondedAtMs = this.#respondedAtMs.get(nsp);
    if (respondedAtMs === undefined) return;
    if (type === MessageType.INITIAL_HEARTBEAT || nowMs - respondedAtMs >= HEARTBEAT_PAUSE_MS) {
      this.#respondedAtMs.set(nsp, nowMs);
      send(nsp, { type: MessageType.HEARTBEAT });
    }
  }

  clear(): void {
    this.#cancelSweep?.();
    this.#heardAtMs.clear();
  }

  #forget(namespaceName: string, id: string): void {
    const servers = this.#heardAtMs.get(namespaceName);
    if (servers?.delete(id) !== true) return;
    if (servers.size === 0) this.#heardAtMs.delete(namespaceName);
    this.#deps.onGone(id);
  }

  #sweep(): void {
    const { clock } = this.#deps;
    const silentSinceMs = clock.nowMs() - SILENCE_MS_MAX;
    for (const [namespaceName, servers] of this.#heardAtMs) {
      for (const [id, heardAtMs] of servers) if (heardAtMs < silentSinceMs) this.#forget(namespaceName, id);
    }
    this.#cancelSweep = this.#heardAtMs.size > 0 ? clock.setTimer(SWEEP_MS, () => this.#sweep()) : undefined;
  }
}
