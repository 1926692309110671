import { changeName, changesAmong, changesPrefix, changeTree } from "@aspenjs/data-directory/internal";
import type { BackupDestination, ValueBlob } from "@aspenjs/ports";
import { changeFileBytes } from "@aspenjs/protocol/internal";
import { AspenError, type Random } from "@aspenjs/runtime";
import { bytesToHex, unlessAborted } from "@aspenjs/runtime/internal";
import { isLostError } from "../../blobs/lost-values.ts";
import type { BackupBlobs } from "../parts/blob-parts.ts";
import type { ChangeTail, PendingRevision } from "./change-tail.ts";

export interface StoreChangesDeps {
  readonly destination: BackupDestination;
  /** `undefined` on a node that stores no large values. */
  readonly blobs: BackupBlobs | undefined;
  readonly random: Pick<Random, "bytes">;
  /** Called with the keys of the lost values that a file goes without. */
  readonly onLost: (keys: readonly string[]) => void;
}

/** A full backup that a file of changes follows. */
export interface ChangePlace {
  readonly seriesId: string;
  readonly backupNumber: number;
}

const NONCE_BYTES = 4;

/**
 * Stores the pending revisions of the tail as one file at each place. If a large value is on a member that is away, the file ends
 * before the revision that names it.
 * @throws AspenError as the destination; `unavailable` if the first revision names such a value
 */
export async function storeChanges(
  tail: ChangeTail,
  places: readonly ChangePlace[],
  deps: StoreChangesDeps,
  signal: AbortSignal,
): Promise<void> {
  const { destination, blobs, random } = deps;
  const pending = [...tail.pending];
  const hold = blobs?.hold(pending.flatMap((each) => each.blobs));
  try {
    const { count, fetched } = await fetchBlobs(pending, deps, signal);
    const revisions = pending.slice(0, count);
    const to = revisions.at(-1);
    if (to === undefined) return;
    const from = tail.stored;
    const leases = new Map(revisions.flatMap((each) => each.leases.map((lease) => [lease.leaseId, lease] as const)));
    const contents = {
      hasDeadlines: tail.hasDeadlines,
      from,
      revisions,
      leases: [...leases.values()],
      blobs: (await blobs?.withChildren(fetched)) ?? [],
      async *readBlob(blob: ValueBlob) {
        // The blob is here. Without its format, the read of a directory does not ask for lost children.
        yield* blobs?.read({ hash: blob.hash, byteLength: blob.byteLength }) ?? [];
      },
    };
    for (const place of places) {
      const name = changeName({ ...place, from, to, momentMs: to.wallMs }, bytesToHex(random.bytes(NONCE_BYTES)));
      const content = changeFileBytes(contents);
      try {
        await destination.write(name, content, signal);
      } finally {
        await content.return();
      }
    }
    tail.noteStored(count);
  } finally {
    hold?.release();
  }
}

/**
 * Drops the pending revisions that another node has stored. It asks only if they name large values, which this node may
 * lack. Other changes cost less to store twice than to look for.
 * @throws AspenError as the destination
 */
export async function skipStored(
  tail: ChangeTail,
  places: readonly ChangePlace[],
  destination: BackupDestination,
  signal: AbortSignal,
): Promise<void> {
  if (tail.pending.every(({ blobs }) => blobs.length === 0)) return;
  const ends: ReadonlySet<string>[] = [];
  for (const { seriesId, backupNumber } of places) {
    const files = changesAmong(await destination.list(changesPrefix(seriesId, backupNumber), signal));
    ends.push(new Set([...changeTree(files, tail.stored).keys()].map(({ to }) => to.hash)));
  }
  tail.noteStored(tail.pending.findLastIndex(({ hash }) => ends.every((hashes) => hashes.has(hash))) + 1);
}

/** @returns how many of the revisions can be stored, and those of their blobs that this node has now */
async function fetchBlobs(
  pending: readonly PendingRevision[],
  { blobs, onLost }: StoreChangesDeps,
  signal: AbortSignal,
): Promise<{ readonly count: number; readonly fetched: readonly ValueBlob[] }> {
  const fetched: ValueBlob[] = [];
  /** The first revision that goes without a replaced value. A file that ends early may lack the replacement too. */
  let firstIncomplete = Infinity;
  for (const [count, revision] of pending.entries()) {
    for (const blob of revision.blobs) {
      if (blobs === undefined) throw new AspenError("unsupported", "this node stores no large values");
      try {
        await unlessAborted(blobs.fetch(blob), signal);
      } catch (error) {
        signal.throwIfAborted();
        if (!(error instanceof AspenError)) throw error;
        // The content of a value that has been replaced since may be collected already, and no member can bring it back.
        const keys = blobs.lost.keysOf([blob.hash]);
        if (isLostError(error)) onLost(keys);
        else if (keys.length === 0) firstIncomplete = Math.min(firstIncomplete, count);
        else if (Math.min(firstIncomplete, count) === 0) throw error;
        else return { count: Math.min(firstIncomplete, count), fetched };
      }
      if (blobs.isHere(blob)) fetched.push(blob);
    }
  }
  return { count: pending.length, fetched };
}
