/**
 * Compares what this node's machine made of each batch with what the log records. A batch is confirmed by a later entry
 * that has the checksum of its outcome. Until then it is not acknowledged, not returned by `read`, and in no snapshot.
 */
import { crc32 } from "node:zlib";
import { limits } from "../limits.ts";
import type { Confirmation } from "../wire/entry.ts";
import type { Session } from "../wire/snapshot.ts";

export class OutcomeCheck {
  /** The entries up to here are confirmed by an entry that this object has seen. */
  confirmedThrough = 0;
  /** The last batch is at this index. */
  neededThrough = 0;
  readonly #pending = new Map<number, { readonly checksum: number; readonly refusal: string | undefined }>();
  /** The last batch of each session. No caller waits for an earlier one. */
  readonly #held = new Map<string, { readonly index: number; readonly batch: Session }>();
  #lastConfirmation: number;

  constructor(snapshotIndex: number) {
    this.#lastConfirmation = snapshotIndex;
  }

  get checksums(): Confirmation["checksums"] {
    return Array.from(this.#pending, ([index, { checksum }]) => [index, checksum] as const).slice(-limits.checksumsMax);
  }

  /** The reason of a refusal does not count: it may change with the version of Node.js. */
  add(index: number, batch: Session, stateChecksum: number): void {
    let checksum = stateChecksum;
    for (const { kind, text } of batch.outcomes) checksum = crc32(kind === "applied" ? `=${text}` : kind, checksum);
    this.#pending.set(index, { checksum, refusal: batch.outcomes.find(({ kind }) => kind === "refused")?.text });
    this.#held.set(batch.session, { index, batch });
    this.neededThrough = index;
  }

  /** @returns the batches that may be acknowledged now */
  confirm(index: number, { through, checksums }: Confirmation, onDiffering: (problem: string) => void): Session[] {
    // Its author had not applied the confirmation before it. If both counted, no machine might agree with the whole log.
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
