/** Counts the keys of the folders on the screen. Counting loads the node, so a slow count is repeated less often. */
import type { Revision } from "@aspenjs/kv";
import { sleep } from "@aspenjs/runtime/internal";
import { endOfPrefix, keySourceOf, scanKeys } from "../../cluster/key-scan.ts";
import { limits } from "../../limits.ts";
import type { Effect, Step } from "../screen.ts";

interface FolderCount {
  /** The number of keys in the folder, or `undefined` until the first count has arrived. */
  readonly count: number | undefined;
  /** The store revision that the list showed when the folder was counted, or `undefined` while a count is pending. */
  readonly revision: Revision | undefined;
  /** The folder is not counted again before this time. */
  readonly dueAtMs: number;
}

export type FolderCounts = ReadonlyMap<string, FolderCount>;

interface Shown {
  readonly folders: readonly string[];
  readonly revision: Revision | undefined;
  readonly nowMs: number;
}

/** Counts the folders that are new on the screen or may have changed, and forgets those that have left it. */
export function countFolders<State extends { readonly counts: FolderCounts }>(
  state: State,
  { folders, revision, nowMs }: Shown,
): Step<State> {
  const isDue = (folder: string): boolean => {
    const known = state.counts.get(folder);
    return known === undefined || (known.revision !== revision && nowMs >= known.dueAtMs);
  };
  if (!folders.some(isDue)) return { state };
  // The new effect cancels the previous one, so it also counts the folders that the previous one has not finished.
  const wanted = folders.filter((folder) => isDue(folder) || state.counts.get(folder)?.revision === undefined);
  const asked = { revision: undefined, dueAtMs: nowMs + limits.callDeadlineMs };
  const counts = new Map(
    folders.map((folder) => {
      const known = state.counts.get(folder);
      return [folder, known === undefined || wanted.includes(folder) ? { ...asked, count: known?.count } : known];
    }),
  );
  const effect: Effect<State> = {
    slot: "counts",
    run: async ({ cluster, host, signal, options, apply }) => {
      // A short pause avoids counting folders that the user only scrolls past.
      await sleep(host.clock, limits.previewDelayMs, signal);
      for (const prefix of wanted) {
        if (signal.aborted) return;
        const startMs = host.clock.nowMs();
        const request = { start: prefix, end: endOfPrefix(prefix), limit: 0 };
        const { count } = await scanKeys(keySourceOf(cluster), request, options);
        const endMs = host.clock.nowMs();
        const pauseMs = Math.max(limits.freshMs, (endMs - startMs) * limits.refreshPauseFactor * folders.length);
        const counted = { count, revision, dueAtMs: endMs + Math.min(limits.refreshPauseMsMax, pauseMs) };
        apply((current) => ({ state: { ...current, counts: new Map(current.counts).set(prefix, counted) } }));
      }
    },
  };
  return { state: { ...state, counts }, effects: [effect] };
}
