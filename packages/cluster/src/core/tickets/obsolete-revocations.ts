/**
 * Drops the revocations that a new cluster secret has made obsolete, so that the list has room again.
 *
 * A revocation does not say which secret signed its ticket, and the format of the list cannot change (PE3). So a
 * second entry, the checkpoint, holds a copy of the list from a moment at which only one secret was valid, and the name
 * of that secret. Neither those tickets nor any that descend from them can have a later secret.
 *
 * Invariants
 * KTK5  A revocation of a ticket that has not expired is dropped only after every secret that can have signed the ticket
 *       or its descendants is retired, and only if no ticket of a document depends on it, because those need no secret.
 */
import { protocolLimits } from "@aspenjs/protocol";
import {
  decodeDocumentIssuers,
  decodeRevocations,
  documentIssuersKey,
  encodeRevocations,
  REVOCATION_CHECKPOINT_KEY,
  REVOCATIONS_KEY,
  type Revocation,
} from "@aspenjs/protocol/internal";
import { AspenError, type Clock } from "@aspenjs/runtime";
import { SerialQueue } from "@aspenjs/runtime/internal";
import { secretOfImpliedCheckpoint } from "../../migrations/implied-checkpoint.ts";
import type { ConsensusGateway } from "../replication/consensus-gateway.ts";
import { systemEntries, writeSystemEntries } from "../replication/system-entries.ts";
import { SystemValue } from "../replication/system-value.ts";
import type { Keyring } from "../secrets/keyring.ts";
import { issuersOf, nameOfTicket } from "./ticket-lineage.ts";

export interface ObsoleteRevocationsDeps {
  readonly state: ConsensusGateway;
  readonly keyring: Keyring;
  readonly clock: Pick<Clock, "defer">;
  /** Returns the revocations that this node has applied. */
  readonly readList: () => readonly Revocation[];
}

interface Checkpoint {
  readonly secretName: string;
  readonly revocations: readonly Revocation[];
}

const ENTRIES_PER_TURN = 256;

export class ObsoleteRevocations {
  readonly #deps: ObsoleteRevocationsDeps;
  readonly #checkpoint: SystemValue<Checkpoint>;
  readonly #queue = new SerialQueue();

  constructor(deps: ObsoleteRevocationsDeps) {
    this.#deps = deps;
    const { secretNameBytes } = protocolLimits;
    this.#checkpoint = new SystemValue(deps.state, {
      key: REVOCATION_CHECKPOINT_KEY,
      decode: (bytes) => ({
        secretName: Buffer.from(bytes.subarray(0, secretNameBytes)).toString("hex"),
        revocations: decodeRevocations(bytes.subarray(secretNameBytes)),
      }),
      encode: ({ secretName, revocations }) =>
        Buffer.concat([Buffer.from(secretName, "hex"), encodeRevocations(revocations)]),
      onChange: () => {},
    });
  }

  /** Call it on a fresh state. @throws AspenError `unavailable`; as `RaftNode.propose` */
  beforeRotation(): Promise<void> {
    return this.#review(() => (this.#deps.readList().length > 0 ? this.#newCheckpoint() : undefined));
  }

  /** Call it on a fresh state. @throws AspenError as `beforeRotation` */
  beforeRevoking(ticketId: string): Promise<void> {
    return this.#review(() => {
      const stored = this.#checkpoint.value;
      // Operators can also replace the secret while all nodes are stopped. So the first revocation records the secret,
      // and a list that becomes full is copied without waiting for a rotation.
      if (stored === undefined) return this.#newCheckpoint();
      if (this.#deps.keyring.rotation.phase === "settled") {
        return this.#deps.readList().length + 1 >= protocolLimits.revocationsMax ? this.#newCheckpoint() : undefined;
      }
      // An application that signs tickets itself may have used the id again with the next secret.
      const revocations = stored.revocations.filter((revocation) => revocation.ticketId !== ticketId);
      return revocations.length < stored.revocations.length ? { ...stored, revocations } : undefined;
    });
  }

  #review(nextCheckpoint: () => Checkpoint | undefined): Promise<void> {
    return this.#queue.run(async () => {
      await this.#dropObsolete();
      await this.#checkpoint.update(() => {
        this.#deps.keyring.refresh();
        return nextCheckpoint();
      });
    });
  }

  #newCheckpoint(): Checkpoint | undefined {
    const { phase, current } = this.#deps.keyring.rotation;
    return phase === "settled" ? { secretName: current, revocations: this.#deps.readList() } : undefined;
  }

  async #dropObsolete(): Promise<void> {
    const { state, keyring, readList } = this.#deps;
    keyring.refresh();
    this.#checkpoint.refresh();
    const stored = this.#checkpoint.value;
    const checkpoint = stored ?? this.#impliedCheckpoint();
    if (checkpoint === undefined || !(await keyring.retireIfReplaced(checkpoint.secretName))) return;
    const obsolete = await this.#idsWithoutDocuments(checkpoint.revocations);
    const values = new Map([
      [REVOCATIONS_KEY, encodeRevocations(readList().filter(({ ticketId }) => !obsolete.has(ticketId)))],
      [REVOCATION_CHECKPOINT_KEY, undefined],
    ]);
    this.#checkpoint.refresh();
    if (this.#checkpoint.value === stored && (await writeSystemEntries(state, values, [...values.keys()]))) return;
    throw new AspenError("unavailable", "others are changing the revoked tickets; try again");
  }

  #impliedCheckpoint(): Checkpoint | undefined {
    const { state, keyring, readList } = this.#deps;
    const secretName = secretOfImpliedCheckpoint(state.machine, keyring.rotation);
    if (secretName === undefined) return undefined;
    return { secretName, revocations: readList() };
  }

  /** Returns the ids of those tickets from which no recorded ticket of a document descends (KTK5). */
  async #idsWithoutDocuments(revocations: readonly Revocation[]): Promise<ReadonlySet<string>> {
    const { state, clock } = this.#deps;
    const unused = Map.groupBy(revocations, ({ ticketId }) => nameOfTicket(ticketId));
    let count = 0;
    for (const { value } of systemEntries(state.machine, documentIssuersKey(""))) {
      for (const { issuerId } of decodeDocumentIssuers(value)) {
        for (const name of [nameOfTicket(issuerId), ...issuersOf(state, issuerId)]) unused.delete(name);
      }
      count += 1;
      if (count % ENTRIES_PER_TURN === 0) await new Promise<void>((resolve) => clock.defer(resolve));
    }
    return new Set([...unused.values()].flat().map(({ ticketId }) => ticketId));
  }
}
