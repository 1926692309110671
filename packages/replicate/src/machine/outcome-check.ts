/**
 * Detects a state machine that is not deterministic, or that has changed. A node records a checksum of the outcome of
 * each batch of commands that it applies. A later log entry, the confirmation, holds the checksums that its author
 * computed, and every node compares them with its own. Until a batch is confirmed, it is not acknowledged, not returned
 * by `read`, and in no snapshot.
 */
import { crc32 } from "node:zlib";
import { limits } from "../limits.ts";
import type { Confirmation } from "../wire/entry.ts";
import type { Session } from "../wire/snapshot.ts";

export class OutcomeCheck {
  /** The log index up to which outcomes are confirmed, by a confirmation entry that this object has seen. */
  confirmedThrough = 0;
  /** The log index of the last applied batch, up to which a confirmation is needed. */
  neededThrough = 0;
  readonly #pending = new Map<number, { readonly checksum: number; readonly refusal: string | undefined }>();
  /**
   * The last batch of each session, held back until it is confirmed. Earlier batches are not kept, because no caller
   * waits for them.
   */
  readonly #held = new Map<string, { readonly index: number; readonly batch: Session }>();
  #lastConfirmation: number;

  constructor(snapshotIndex: number) {
    this.#lastConfirmation = snapshotIndex;
  }

  get checksums(): Confirmation["checksums"] {
    return Array.from(this.#pending, ([index, { checksum }]) => [index, checksum] as const).slice(-limits.checksumsMax);
  }

  /**
   * Records the checksum of an applied batch. The text of a refusal is not part of it, because error messages may
   * change with the version of Node.js.
   */
  add(index: number, batch: Session, stateChecksum: number): void {
    let checksum = stateChecksum;
    for (const { kind, text } of batch.outcomes) checksum = crc32(kind === "applied" ? `=${text}` : kind, checksum);
    this.#pending.set(index, { checksum, refusal: batch.outcomes.find(({ kind }) => kind === "refused")?.text });
    this.#held.set(batch.session, { index, batch });
    this.neededThrough = index;
  }

  /**
   * Applies a confirmation entry: compares its checksums with this node's, and calls `onDiffering` for each mismatch.
   * @returns the batches that may be acknowledged now
   */
  confirm(index: number, { through, checksums }: Confirmation, onDiffering: (problem: string) => void): Session[] {
    // A confirmation is ignored if its author had not yet applied the previous confirmation. Otherwise the two could
    // record different outcomes for one batch, and then no machine would agree with the whole log.
    const isOvertaken = through < this.#lastConfirmation;
    this.#lastConfirmation = index;
    if (isOvertaken) return [];
    for (const [at, checksum] of checksums) {
      const own = this.#pending.get(at);
      if (own === undefined || own.checksum === checksum) continue;
      const hint = own.refusal === undefined ? "" : ` (here apply failed: ${own.refusal})`;
      onDiffering(`the outcome of a command in log entry ${at} differs from the recorded one${hint}`);
    }
    this.confirmedThrough = through;
    for (const at of this.#pending.keys()) if (at <= through) this.#pending.delete(at);
    const batches = [...this.#held.values()].filter((held) => held.index <= through).map(({ batch }) => batch);
    for (const { session } of batches) this.#held.delete(session);
    return batches;
  }
}
