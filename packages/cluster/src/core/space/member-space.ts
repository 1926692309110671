import { DecodeError } from "@aspenjs/codec";
import type { NodeSpace } from "@aspenjs/kv";
import type { NodeId, NodeRecord, Transport } from "@aspenjs/ports";
import { PROTOCOL_IDS } from "@aspenjs/protocol";
import { AspenError, type Clock } from "@aspenjs/runtime";
import type { Spare } from "./deletion-debt.ts";
import { quotaRoomOf } from "./space-budget.ts";
import type { LedgerMark, SpaceLedger } from "./space-ledger.ts";
import { decodeSpaceReport, SPACE_REQUEST } from "./space-report.ts";

export interface MemberSpaceDeps {
  readonly nodeId: NodeId;
  readonly transport: Pick<Transport, "connectedPeers" | "request">;
  readonly directory: { readonly membership: { readonly nodes: readonly NodeRecord[] } };
  readonly ledger: SpaceLedger;
  readonly clock: Clock;
}

export interface MemberReading {
  readonly space: NodeSpace;
  readonly mark: LedgerMark;
}

/** This much room counts as plenty, and a report of it is trusted for this long. */
const PLENTY_BYTES = 2 ** 30;
const PLENTY_MS = 5_000;
const RESPONSE_MS = 3_000;
/** A member that does not know the protocol is asked again after this time. */
const REJECTED_MS = 30_000;

/**
 * Collects the other members' reports of their disk space. A member that is away or does not respond holds up no write,
 * because it protects its disk itself when it returns.
 */
export class MemberSpace {
  readonly readings = new Map<NodeId, MemberReading & Spare>();
  readonly #deps: MemberSpaceDeps;
  readonly #askAgainAtMs = new Map<NodeId, number>();

  constructor(deps: MemberSpaceDeps) {
    this.#deps = deps;
  }

  /**
   * Asks each connected member that is not being asked already.
   * @param isUrgent whether to ask also those that have recently reported plenty of room
   */
  refresh(isUrgent: boolean): void {
    const { nodeId, transport, directory, clock } = this.#deps;
    const connected = new Set(transport.connectedPeers);
    const others = directory.membership.nodes.filter(
      (member) => member.nodeId !== nodeId && connected.has(member.peerId),
    );
    for (const known of this.#askAgainAtMs.keys()) {
      if (others.some((member) => member.nodeId === known)) continue;
      this.readings.delete(known);
      this.#askAgainAtMs.delete(known);
    }
    for (const member of others) {
      const pauseMs = !isUrgent && hasPlenty(this.readings.get(member.nodeId)?.space) ? PLENTY_MS : 0;
      if ((this.#askAgainAtMs.get(member.nodeId) ?? -Infinity) + pauseMs <= clock.nowMs()) void this.#ask(member);
    }
  }

  async #ask({ nodeId, peerId }: NodeRecord): Promise<void> {
    const { transport, ledger, clock } = this.#deps;
    const begun = ledger.mark();
    let pauseMs = 0;
    this.#askAgainAtMs.set(nodeId, Infinity);
    try {
      const response = await transport.request(peerId, PROTOCOL_IDS.space, SPACE_REQUEST, {
        deadlineMs: RESPONSE_MS,
      });
      const { space, appliedIndex, spareBytes = Infinity } = decodeSpaceReport(response);
      this.readings.set(nodeId, { space, appliedIndex, spareBytes, mark: ledger.markOfMember(begun, appliedIndex) });
    } catch (error) {
      if (!(error instanceof AspenError || error instanceof DecodeError)) throw error;
      this.readings.delete(nodeId);
      if (AspenError.isCode(error, "unsupported")) pauseMs = REJECTED_MS;
    } finally {
      this.#askAgainAtMs.set(nodeId, clock.nowMs() + pauseMs);
    }
  }
}

function hasPlenty(space: NodeSpace | undefined): boolean {
  return space?.status === "ok" && Math.min(space.roomBytes, quotaRoomOf(space)) >= PLENTY_BYTES;
}
