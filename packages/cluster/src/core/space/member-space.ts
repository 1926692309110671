import { AspenError, type Clock, type NodeId, type NodeRecord, type NodeSpace, type Transport } from "@aspenjs/api";
import { DecodeError } from "@aspenjs/codec";
import { PROTOCOL_IDS } from "@aspenjs/protocol";
import type { LedgerMark, SpaceLedger } from "./space-ledger.ts";
import { decodeSpaceReport } from "./space-report.ts";

export interface MemberSpaceDeps {
  readonly nodeId: NodeId;
  readonly transport: Pick<Transport, "connectedPeers" | "request">;
  readonly directory: { readonly members: readonly NodeRecord[] };
  readonly ledger: SpaceLedger;
  readonly clock: Clock;
}

export interface MemberReading {
  readonly space: NodeSpace;
  readonly mark: LedgerMark;
}

const ANSWER_MS = 3_000;
/** A member that does not know the protocol is asked again after this time. */
const REFUSED_MS = 30_000;

/**
 * Collects the other members' reports of their disk space. A member that is away or does not answer holds up no write,
 * because it protects its disk itself when it returns.
 */
export class MemberSpace {
  readonly readings = new Map<NodeId, MemberReading>();
  readonly #deps: MemberSpaceDeps;
  readonly #askAgainAtMs = new Map<NodeId, number>();

  constructor(deps: MemberSpaceDeps) {
    this.#deps = deps;
  }

  /** Asks each connected member that is not being asked already. */
  refresh(): void {
    const { nodeId, transport, directory, clock } = this.#deps;
    const connected = new Set(transport.connectedPeers);
    const others = directory.members.filter((member) => member.nodeId !== nodeId && connected.has(member.peerId));
    for (const known of this.#askAgainAtMs.keys()) {
      if (others.some((member) => member.nodeId === known)) continue;
      this.readings.delete(known);
      this.#askAgainAtMs.delete(known);
    }
    for (const member of others) {
      if ((this.#askAgainAtMs.get(member.nodeId) ?? -Infinity) <= clock.nowMs()) void this.#ask(member);
    }
  }

  async #ask({ nodeId, peerId }: NodeRecord): Promise<void> {
    const { transport, ledger, clock } = this.#deps;
    const begun = ledger.mark();
    let pauseMs = 0;
    this.#askAgainAtMs.set(nodeId, Infinity);
    try {
      const answer = await transport.request(peerId, PROTOCOL_IDS.space, new Uint8Array(0), { deadlineMs: ANSWER_MS });
      const { space, appliedIndex } = decodeSpaceReport(answer);
      this.readings.set(nodeId, { space, mark: ledger.markOfMember(begun, appliedIndex) });
    } catch (error) {
      if (!(error instanceof AspenError || error instanceof DecodeError)) throw error;
      this.readings.delete(nodeId);
      if (AspenError.isCode(error, "unsupported")) pauseMs = REFUSED_MS;
    } finally {
      this.#askAgainAtMs.set(nodeId, clock.nowMs() + pauseMs);
    }
  }
}
