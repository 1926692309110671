import { FILE_PREFIX, listSeries, heartbeatFileName, type Series } from "@aspenjs/data-directory/internal";
import type { BackupDestination } from "@aspenjs/ports";

/** The members that this node reaches directly, so that it need not read their heartbeat files. */
export interface KnownNodes {
  readonly seriesId: string;
  readonly nodeIds: readonly number[];
}

/**
 * Lists the series at a destination, and needs only one request if nothing has changed there since the last poll.
 * Nothing has changed if the files have the same names and sizes, all of them were readable, and only known nodes run.
 * The result of such a poll contains no heartbeat files.
 */
export class DestinationPoller {
  #last: { readonly files: string; readonly all: readonly Series[] } | undefined;

  /** @param known `undefined` forces a full listing with all heartbeat files @throws AspenError as the destination */
  async list(
    destination: BackupDestination,
    known: KnownNodes | undefined,
    signal: AbortSignal,
  ): Promise<readonly Series[]> {
    const last = this.#last;
    this.#last = undefined;
    if (known === undefined) return listSeries(destination, signal);
    const { seriesId, nodeIds } = known;
    const knownNames = nodeIds.map((nodeId) => heartbeatFileName(seriesId, nodeId));
    const listed = await destination.list(FILE_PREFIX, signal);
    const texts = listed.flatMap(({ name, byteLength }) => (knownNames.includes(name) ? [] : `${name} ${byteLength}`));
    const files = texts.sort().join();
    const isQuiet = ({ id, heartbeats, unreadable }: Series): boolean =>
      unreadable.length === 0 && heartbeats.every(({ nodeId }) => id === seriesId && nodeIds.includes(nodeId));
    const isSame = last?.files === files && last.all.every(isQuiet);
    const all = isSame ? last.all : await listSeries(destination, signal);
    this.#last = { files, all };
    return isSame ? all.map((series) => ({ ...series, heartbeats: [] })) : all;
  }
}
