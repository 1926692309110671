import { FILE_PREFIX, latestOf, listLives, listSeries, type Series } from "@aspenjs/data-directory/internal";
import type { BackupDestination } from "@aspenjs/ports";

/** The members that this node reaches directly, so that it need not track their heartbeats. */
export interface KnownNodes {
  readonly seriesId: string;
  readonly nodeIds: readonly number[];
}

/** S3 returns this many names for each request. */
const NAMES_PER_REQUEST = 1_000;

interface Poll {
  /** The names and sizes of the files that begin with `FILE_PREFIX`. */
  readonly files: string;
  readonly all: readonly Series[];
  /** How many of the next polls may leave out the life files. */
  readonly skipCount: number;
}

/**
 * Lists the series at a destination, and reads no file if nothing has changed there since the last poll. Nothing has
 * changed if the files have the same names and sizes, all of them were readable, and only known nodes run. The result of
 * such a poll contains no heartbeats.
 *
 * Only its life files show that another cluster runs again, so each poll lists them too. In a bucket that locks its
 * files they pile up. If their listing takes five requests, for example, only every fifth poll repeats it while nothing
 * changes, so the cost of a poll does not grow.
 */
export class DestinationPoller {
  #last: Poll | undefined;

  /** @param known `undefined` forces a full listing with all heartbeats @throws AspenError as the destination */
  async list(
    destination: BackupDestination,
    known: KnownNodes | undefined,
    signal: AbortSignal,
  ): Promise<readonly Series[]> {
    const last = this.#last;
    this.#last = undefined;
    if (known === undefined) return listSeries(destination, signal);
    const isKnown = (seriesId: string, nodeId: number): boolean =>
      seriesId === known.seriesId && known.nodeIds.includes(nodeId);
    const isQuiet = ({ id, heartbeats, unreadable }: Series): boolean =>
      unreadable.length === 0 && heartbeats.every(({ nodeId }) => isKnown(id, nodeId));
    const listed = await destination.list(FILE_PREFIX, signal);
    const files = listed
      .map(({ name, byteLength }) => `${name} ${byteLength}`)
      .sort()
      .join();
    const isSame = last?.files === files && last.all.every(isQuiet);
    if (isSame && last.skipCount > 0) return this.#repeat(last, last.skipCount - 1);
    const lives = await listLives(destination, {}, signal);
    const skipCount = Math.floor(lives.reduce((sum, { length }) => sum + length, 0) / NAMES_PER_REQUEST);
    const running = lives.map(latestOf).filter(({ state }) => state !== "stopped");
    if (isSame && running.every(({ seriesId, nodeId }) => isKnown(seriesId, nodeId))) {
      return this.#repeat(last, skipCount);
    }
    this.#last = { files, all: await listSeries(destination, signal, lives), skipCount };
    return this.#last.all;
  }

  #repeat(last: Poll, skipCount: number): readonly Series[] {
    this.#last = { ...last, skipCount };
    return last.all.map((series) => ({ ...series, heartbeats: [] }));
  }
}
