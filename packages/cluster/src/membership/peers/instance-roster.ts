import { mustDecode } from "@aspenjs/codec/internal";
import type { NodeId } from "@aspenjs/ports";
import { decodeRoster, encodeRoster, ROSTER_KEY, type Roster } from "@aspenjs/protocol/internal";
import { AspenError } from "@aspenjs/runtime";
import type { ConsensusGateway } from "../../core/replication/consensus-gateway.ts";
import { SystemValue } from "../../core/replication/system-value.ts";

/**
 * The replicated list of the instances whose membership the leader manages. It lets a new leader know the absent ones
 * too.
 */
export class InstanceRoster {
  readonly #stored: SystemValue<Roster>;

  constructor(state: ConsensusGateway) {
    const decode = (bytes: Uint8Array) =>
      mustDecode(decodeRoster, bytes, "unsupported", "a newer release wrote the roster");
    this.#stored = new SystemValue(state, { key: ROSTER_KEY, decode, encode: encodeRoster, onChange: () => {} });
  }

  /** The current roster. While the state cannot be read, it is the roster as it was last read, and `update` fails. */
  get value(): Roster {
    try {
      this.#stored.refresh();
    } catch (error) {
      if (!(error instanceof AspenError)) throw error;
    }
    return this.#stored.value ?? { members: [], invited: [] };
  }

  has(nodeId: NodeId): boolean {
    return this.value.members.includes(nodeId) || this.isInvited(nodeId);
  }

  isInvited(nodeId: NodeId): boolean {
    return this.value.invited.includes(nodeId);
  }

  /** Whether the instance has `voter: false`. It may still have a vote from an earlier start without that setting. */
  isPermanentLearner(nodeId: NodeId): boolean {
    return this.value.permanentLearners?.includes(nodeId) === true;
  }

  invite(nodeId: NodeId): Promise<void> {
    return this.update((roster) => ({ ...roster, invited: [...new Set([...roster.invited, nodeId])] }));
  }

  /** Records whether an instance that is on the roster has `voter: false`. */
  setPermanentLearner(nodeId: NodeId, isPermanent: boolean): Promise<void> {
    return this.update((roster) => {
      const others = (roster.permanentLearners ?? []).filter((other) => other !== nodeId);
      return { ...roster, permanentLearners: isPermanent ? [...others, nodeId] : others };
    });
  }

  /** Changes the roster, and writes nothing if the result is the same. @throws AspenError as `SystemValue.update` */
  async update(change: (roster: Roster) => Roster): Promise<void> {
    await this.#stored.update(() => {
      const next = change(this.value);
      return JSON.stringify(next) === JSON.stringify(this.value) ? undefined : next;
    });
  }
}
