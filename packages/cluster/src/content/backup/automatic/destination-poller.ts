import { FILE_PREFIX, listSeries, markerName, type Series } from "@aspenjs/data-directory/internal";
import type { BackupDestination } from "@aspenjs/ports";

/** The nodes that need no watching, because they are members which this node reaches. */
export interface KnownNodes {
  readonly seriesId: string;
  readonly nodeIds: readonly number[];
}

/**
 * Lists the series at a destination with one request while nothing happens there. That is so if the files have the same
 * names and sizes as before, all could be read, and only known nodes run. The result then has no markers.
 */
export class QuietLook {
  #last: { readonly files: string; readonly all: readonly Series[] } | undefined;

  /** @param known `undefined` asks for all markers @throws AspenError as the destination */
  async list(
    destination: BackupDestination,
    known: KnownNodes | undefined,
    signal: AbortSignal,
  ): Promise<readonly Series[]> {
    const last = this.#last;
    this.#last = undefined;
    if (known === undefined) return listSeries(destination, signal);
    const { seriesId, nodeIds } = known;
    const knownNames = nodeIds.map((nodeId) => markerName(seriesId, nodeId));
    const listed = await destination.list(FILE_PREFIX, signal);
    const texts = listed.flatMap(({ name, byteLength }) => (knownNames.includes(name) ? [] : `${name} ${byteLength}`));
    const files = texts.sort().join();
    const isQuiet = ({ id, markers, unreadable }: Series): boolean =>
      unreadable.length === 0 && markers.every(({ nodeId }) => id === seriesId && nodeIds.includes(nodeId));
    const isSame = last?.files === files && last.all.every(isQuiet);
    const all = isSame ? last.all : await listSeries(destination, signal);
    this.#last = { files, all };
    return isSame ? all.map((series) => ({ ...series, markers: [] })) : all;
  }
}
