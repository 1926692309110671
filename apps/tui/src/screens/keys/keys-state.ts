/** The state of the keys screen, and how it changes when the user moves, searches or watches a key. */
import type { KeyChange, ReadLabel, Revision } from "@aspenjs/kv";
import type { Checked, CheckedEntry } from "@aspenjs/operator/internal";
import { AspenError } from "@aspenjs/runtime";
import { sleep } from "@aspenjs/runtime/internal";
import { remainingMsOf } from "@aspenjs/store-kit/internal";
import { parentOf, readLevel, startBefore, type KeyRow, type LevelPage } from "../../cluster/key-level.ts";
import { keySourceOf } from "../../cluster/key-scan.ts";
import { searchAnywhere, searchByPrefix } from "../../cluster/key-search.ts";
import { limits } from "../../limits.ts";
import { LIST_START, selectRow, type ListPosition } from "../../state/list-position.ts";
import {
  emptyList,
  missingPage,
  rowAt,
  selectedPage,
  shownRows,
  withPage,
  type PagedList,
} from "../../state/paged-list.ts";
import type { TextField } from "../../state/text-field.ts";
import { problemText } from "../../state/ticket-scope.ts";
import type { ValueForm } from "../../view/value-lines.ts";
import { callEffect, listRowsOf, type Effect, type ScreenContext, type Step } from "../screen.ts";
import { countFolders, type FolderCounts } from "./folder-counts.ts";

/** A key with its value, as it was read. */
export interface ReadValue {
  readonly key: string;
  /** The stored entry, or `undefined` if the key does not exist. */
  readonly entry: CheckedEntry | undefined;
  /** The time that the key had left at `atMs`, if it has a lifetime that the ticket may see. */
  readonly remainingMs: number | undefined;
  readonly atMs: number;
}

/** Until the search inside all keys is `complete`, the rows are at most the keys that start with the text. */
export type SearchProgress =
  | { readonly kind: "searching" | "complete" }
  | { readonly kind: "failed"; readonly problem: string };

export interface KeySearchState {
  readonly field: TextField;
  readonly isTyping: boolean;
  readonly rows: readonly KeyRow[];
  readonly progress: SearchProgress;
  readonly position: ListPosition;
}

export interface FollowedChange {
  readonly revision: Revision;
  readonly change: Checked<KeyChange>;
}

export interface FollowState {
  readonly key: string;
  readonly isFolder: boolean;
  /** Whether the watch has been established. Changes that happen before that are not shown. */
  readonly isOpen: boolean;
  /** The changes that the watch has reported, oldest first. */
  readonly changes: readonly FollowedChange[];
  readonly problem: string | undefined;
}

export interface KeysState {
  /** The folder that is shown: a prefix that ends with a slash, or an empty string for the top level. */
  readonly folder: string;
  /**
   * The folder at which another screen or a command has opened this screen. In it, Esc returns to the previous screen
   * instead of going up a level.
   */
  readonly entrance: string;
  readonly counts: FolderCounts;
  readonly list: PagedList<KeyRow>;
  readonly position: ListPosition;
  readonly label: ReadLabel | undefined;
  readonly readAtMs: number | undefined;
  readonly search: KeySearchState | undefined;
  readonly value: ReadValue | undefined;
  readonly form: ValueForm;
  readonly valueTop: number;
  /** Whether the selected value fills the whole screen. */
  readonly isZoomed: boolean;
  readonly follow: FollowState | undefined;
}

export const KEYS_START: KeysState = {
  folder: "",
  entrance: "",
  counts: new Map(),
  list: emptyList(limits.levelPageRows),
  position: LIST_START,
  label: undefined,
  readAtMs: undefined,
  search: undefined,
  value: undefined,
  form: "auto",
  valueTop: 0,
  isZoomed: false,
  follow: undefined,
};

/** Returns the selected row: of the search results during a search, and otherwise of the folder. */
export function selectedRow({ search, list, position }: KeysState): KeyRow | undefined {
  return search === undefined ? rowAt(list, position.selected) : search.rows[search.position.selected];
}

export function countOf({ search, list }: KeysState): number {
  return search === undefined ? list.count : search.rows.length;
}

export function withPosition(state: KeysState, position: ListPosition): KeysState {
  const { search } = state;
  return search === undefined ? { ...state, position } : { ...state, search: { ...search, position } };
}

/**
 * Starts reading what is now in view but not loaded: a page of the list, folder counts, and the selected key's value.
 */
export function settle(state: KeysState, context: ScreenContext): Step<KeysState> {
  const { search, list, position } = state;
  const page = search === undefined ? missingPage(list, position.top, listRowsOf(context)) : undefined;
  const row = selectedRow(state);
  const isNewKey =
    row?.kind === "key" && (state.value?.key !== row.key || state.value.entry?.modRevision !== row.modRevision);
  const { state: counting, effects = [] } = countShownFolders(state, context);
  return {
    state: row?.kind === "key" && state.value?.key !== row.key ? { ...counting, valueTop: 0 } : counting,
    effects: [
      ...effects,
      ...(page === undefined ? [] : [readPageEffect(state, page)]),
      ...(isNewKey ? [readValueEffect(row.key)] : []),
    ],
  };
}

export function countShownFolders(state: KeysState, context: ScreenContext): Step<KeysState> {
  if (state.search !== undefined || state.follow !== undefined || state.isZoomed) return { state };
  const folders = shownRows(state, listRowsOf(context)).flatMap((row) => (row?.kind === "folder" ? [row.key] : []));
  return countFolders(state, { folders, revision: state.label?.revision, nowMs: context.nowMs });
}

/** Opens a folder. If `selected` is given, the list is loaded around that row, and selects it. */
export function openFolder(state: KeysState, folder: string, selected?: string): Step<KeysState> {
  const opened: KeysState = {
    ...KEYS_START,
    form: state.form,
    entrance: state.entrance,
    folder,
    value: state.value,
  };
  return {
    state: opened,
    effects: [selected === undefined ? readPageEffect(opened, 0) : readAroundEffect(folder, selected)],
  };
}

/** Loads a page that starts a little before the row `selected`, so that a large folder is not read from its start. */
function readAroundEffect(folder: string, selected: string): Effect<KeysState> {
  return callEffect(
    "page",
    async ({ cluster, options }) => {
      const source = keySourceOf(cluster);
      const start = await startBefore(source, { folder, key: selected }, options);
      return { start, result: await readLevel(source, { folder, start, rows: limits.levelPageRows }, options) };
    },
    (state, { start, result }, context) => {
      if (state.folder !== folder) return { state };
      const list = emptyList<KeyRow>(limits.levelPageRows, start);
      return takePage({ ...state, list }, { page: 0, result, selected }, context);
    },
  );
}

/** Whether the list was loaded from the middle of the folder, so that there may be rows before its first one. */
export function hasEarlierRows({ list, search }: KeysState): boolean {
  return search === undefined && list.starts[0] !== "";
}

export function reloadPage(state: KeysState): Effect<KeysState> {
  return readPageEffect(state, selectedPage(state));
}

function readPageEffect({ folder, list }: KeysState, page: number): Effect<KeysState> {
  const request = { folder, start: list.starts[page] ?? "", rows: list.pageRows };
  return callEffect(
    "page",
    ({ cluster, options }) => readLevel(keySourceOf(cluster), request, options),
    (state, result, context) =>
      state.folder === folder ? takePage(state, { page, result, selected: undefined }, context) : { state },
  );
}

interface PageArrival {
  readonly page: number;
  readonly result: LevelPage;
  readonly selected: string | undefined;
}

function takePage(state: KeysState, { page, result, selected }: PageArrival, context: ScreenContext): Step<KeysState> {
  const before = selected ?? rowAt(state.list, state.position.selected)?.key;
  const list = withPage(state.list, page, result);
  const found = result.rows.findIndex(({ key }) => key === before);
  const row = found < 0 ? state.position.selected : page * list.pageRows + found;
  const position = selectRow(state.position, row, { count: list.count, rows: listRowsOf(context) });
  return settle({ ...state, list, position, label: result.label, readAtMs: context.nowMs }, context);
}

function readValueEffect(key: string): Effect<KeysState> {
  return callEffect(
    "value",
    async ({ cluster, host, signal, options }): Promise<Omit<ReadValue, "atMs"> | undefined> => {
      // A short pause avoids reading the values of keys that the user only scrolls past.
      await sleep(host.clock, limits.previewDelayMs, signal);
      if (signal.aborted) return undefined;
      const { store } = cluster.client;
      // `getMulti` is used with `omitLargeValues` so that the content of a large value is not downloaded.
      const result = await store.getMulti({ keys: [key], omitLargeValues: true, fallback: "local" }, options);
      const [entry] = result.entries;
      const leaseId = entry?.leaseId;
      if (leaseId === undefined) {
        return { key, entry, remainingMs: entry?.expiry && remainingMsOf(entry.expiry, result) };
      }
      const read = await store.getLease({ leaseId, fallback: "local" }, options).catch((error: unknown) => {
        // The value is shown without its lifetime if the lease also has keys that the ticket cannot read.
        if (!AspenError.isCode(error, "forbidden")) throw error;
      });
      return { key, entry, remainingMs: read?.lease?.remainingMs };
    },
    (state, value, { nowMs }) => ({
      state: value === undefined ? state : { ...state, value: { ...value, atMs: nowMs } },
    }),
  );
}

/** Finds keys below the folder, while the user types. */
export function searchEffect({ folder }: KeysState, text: string): Effect<KeysState> {
  return {
    slot: "search",
    run: async ({ cluster, host, signal, options, apply }) => {
      await sleep(host.clock, limits.searchDelayMs, signal);
      if (signal.aborted) return;
      let first: readonly KeyRow[] = [];
      try {
        first = await searchByPrefix(keySourceOf(cluster), { folder, text }, options);
        apply((state, context) => takeResults(state, first, { kind: "searching" }, context));
        const others = await searchAnywhere(cluster.client, { folder, text }, options);
        const known = new Set(first.map(({ key }) => key));
        const rows = [...first, ...others.filter(({ key }) => !known.has(key))].slice(0, limits.searchRows);
        apply((state, context) => takeResults(state, rows, { kind: "complete" }, context));
      } catch (error) {
        if (!(error instanceof AspenError)) throw error;
        apply((state, context) => takeResults(state, first, { kind: "failed", problem: error.message }, context));
      }
    },
  };
}

function takeResults(
  state: KeysState,
  rows: readonly KeyRow[],
  progress: SearchProgress,
  context: ScreenContext,
): Step<KeysState> {
  if (state.search === undefined) return { state };
  const position = selectRow(state.search.position, state.search.position.selected, {
    count: rows.length,
    rows: listRowsOf(context),
  });
  return settle({ ...state, search: { ...state.search, rows, progress, position } }, context);
}

export function goToKey(state: KeysState, key: string): Step<KeysState> {
  return openFolder(state, key.endsWith("/") ? key : parentOf(key), key);
}

/**
 * Watches the key or folder until the user leaves. Changes are collected for one frame and then shown together, so that
 * a busy key does not flood the screen with updates.
 */
export function followEffect({ key, isFolder }: Pick<FollowState, "key" | "isFolder">): Effect<KeysState> {
  const filter = isFolder ? ({ kind: "prefix", prefix: key } as const) : ({ kind: "key", key } as const);
  return {
    slot: "follow",
    run: async ({ cluster, host, signal, options, apply }) => {
      let waiting: FollowedChange[] = [];
      const show = (): void => {
        const arrived = waiting;
        waiting = [];
        apply((state) => ({ state: withChanges(state, arrived) }));
      };
      const update = (change: Partial<FollowState>): void =>
        apply((state) => ({
          state: state.follow === undefined ? state : { ...state, follow: { ...state.follow, ...change } },
        }));
      try {
        await using watch = await cluster.client.store.watch({ filter }, options);
        update({ isOpen: true });
        for await (const { revision, changes } of watch) {
          if (waiting.length === 0) host.clock.setTimer(limits.frameMs, show);
          waiting.push(...changes.map((change) => ({ revision, change })));
          if (waiting.length > limits.changesMax) waiting = waiting.slice(-limits.changesMax);
        }
      } catch (error) {
        if (signal.aborted || !(error instanceof AspenError)) throw error;
        update({ problem: problemText(error, cluster.ticket) });
      }
    },
  };
}

function withChanges(state: KeysState, arrived: readonly FollowedChange[]): KeysState {
  const { follow } = state;
  if (follow === undefined) return state;
  return { ...state, follow: { ...follow, changes: [...follow.changes, ...arrived].slice(-limits.changesMax) } };
}
