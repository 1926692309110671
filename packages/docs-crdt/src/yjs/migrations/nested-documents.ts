import { parseUpdateMeta } from "yjs";

/**
 * Finds the nested Yjs document that contains the edits which other edits wait for. Release 0.2.0 merged a nested
 * document such as `pages/oak` into `pages`. Edits of `pages` from that time may refer to edits of `pages/oak`, and Yjs
 * cannot apply them alone.
 */
export class NestedDocuments {
  /** For each Yjs client, the nested documents that contain its edits, each with the clock at which those edits end. */
  readonly #endClocks = new Map<number, Map<string, number>>();

  add(name: string, update: Uint8Array): void {
    for (const [client, endClock] of endClocksOf(update)) {
      const names = this.#endClocks.get(client) ?? new Map<string, number>();
      this.#endClocks.set(client, names.set(name, Math.max(endClock, names.get(name) ?? 0)));
    }
  }

  /** @param missing for each Yjs client, a clock that pending edits wait for */
  findReferenced(missing: ReadonlyMap<number, number>, excluded: ReadonlySet<string>): string | undefined {
    for (const [client, clock] of missing) {
      for (const [name, endClock] of this.#endClocks.get(client) ?? []) {
        if (endClock > clock && !excluded.has(name)) return name;
      }
    }
    return undefined;
  }
}

function endClocksOf(update: Uint8Array): ReadonlyMap<number, number> {
  try {
    return parseUpdateMeta(update).to;
  } catch {
    // A malformed update is ignored here. It belongs to a nested Yjs document, whose own provider reports it.
    return new Map();
  }
}
