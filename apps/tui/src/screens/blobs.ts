/** Blobs with their size and tags, and which members have them. */
import type { BlobCopy, StoredBlobStatus } from "@aspenjs/kv";
import { formatBytes } from "@aspenjs/operator/internal";
import { collectBlobsDialog, deleteBlobDialog, deleteTagDialog, tagBlobDialog } from "../actions/blobs.ts";
import { readBlobPage, type BlobRow } from "../cluster/blob-page.ts";
import { limits } from "../limits.ts";
import { labelOf, type ClusterView } from "../state/cluster-view.ts";
import { LIST_START, moveInList, MOVES, selectRow, type ListPosition } from "../state/list-position.ts";
import {
  emptyList,
  missingPage,
  rowAt,
  selectedIn,
  selectedPage,
  shownRows,
  withPage,
  type ListPage,
  type PagedList,
} from "../state/paged-list.ts";
import { besideLines, SEPARATOR_WIDTH, toned, type Line, type Part, type Tone } from "../view/line.ts";
import { shortBytes, shortCount } from "../view/short-text.ts";
import { tableLines, type TableColumn } from "../view/table.ts";
import {
  action,
  callEffect,
  DELETE_KEYS,
  listRowsOf,
  periodic,
  rowActions,
  type Effect,
  type Screen,
  type ScreenContext,
  type Step,
} from "./screen.ts";
import { noneText, unreadLines } from "./unread.ts";

type Statuses = ReadonlyMap<string, StoredBlobStatus>;

export interface BlobsState {
  readonly list: PagedList<BlobRow>;
  readonly position: ListPosition;
  /** The statuses of the blobs that are shown, by hash. */
  readonly statuses: Statuses;
}

const COLUMNS: readonly TableColumn[] = [
  { heading: "HASH" },
  { heading: "SIZE", align: "right" },
  { heading: "KEYS", align: "right" },
  { heading: "COPIES", align: "right" },
  { heading: "TAGS", widthMin: 4, dropOrder: 1 },
];
const HASH_DIGITS_SHOWN = 12;
const LIST_SHARE = 0.6;
const REPLICA_TONES = { complete: "good", partial: "warning", absent: "faint" } as const satisfies Record<string, Tone>;
const blobAction = rowActions<BlobsState, BlobRow>(selectedIn);

export const blobsScreen: Screen<BlobsState> = {
  name: "blobs",
  aliases: ["blob"],
  title: "Blobs",
  initial: { list: emptyList(limits.blobPageRows), position: LIST_START, statuses: new Map() },
  bindings: [
    {
      keys: MOVES,
      does: "select a blob",
      run: (state, context, press) => {
        const position = moveInList(state.position, press, { count: state.list.count, rows: listRowsOf(context) });
        return settle(position === undefined ? state : { ...state, position }, context);
      },
    },
    {
      keys: ["enter"],
      does: "show the content of the blob",
      hint: "open",
      run: (state) => {
        const target = selectedIn(state)?.hash;
        return target === undefined ? { state } : { state, open: { screen: "blob content", target } };
      },
    },
    blobAction(["t"], "give the blob a tag, which keeps it", "tag", ({ hash }) => tagBlobDialog(hash)),
    blobAction(["u"], "delete a tag of the blob", "untag", ({ tags }) => deleteTagDialog(tags[0] ?? "")),
    blobAction(DELETE_KEYS, "delete the blob, if no tag and no key names it", "delete", ({ hash }) =>
      deleteBlobDialog(hash),
    ),
    action(
      ["c"],
      "collect garbage: remove all blobs that no tag and no key names",
      "collect garbage",
      (_state, { cluster }) => collectBlobsDialog(cluster),
    ),
  ],
  opened: (state, _context, target) => {
    if (target === undefined) return { state, effects: [readPageEffect(state, selectedPage(state))] };
    // The list is read anew. If a blob was asked for by its hash, it is the first row.
    const start = hashBefore(target) ?? "";
    const next = { ...state, list: emptyList<BlobRow>(limits.blobPageRows, start), position: LIST_START };
    return { state: next, effects: [readPageEffect(next, 0)] };
  },
  ticked: (state) => ({ state, effects: [periodic(readPageEffect(state, selectedPage(state)))] }),
  lines: blobLines,
};

/**
 * Returns the hash that is one less than `text`, so that a listing which starts after it begins with that blob.
 * @returns `undefined` if the text is not a hash
 */
function hashBefore(text: string): string | undefined {
  if (!/^[0-9a-f]{64}$/.test(text)) return undefined;
  const number = BigInt(`0x${text}`);
  return number === 0n ? "" : (number - 1n).toString(16).padStart(text.length, "0");
}

function settle(state: BlobsState, context: ScreenContext): Step<BlobsState> {
  const page = missingPage(state.list, state.position.top, listRowsOf(context));
  const hashes = shownRows(state, listRowsOf(context)).flatMap((row) => row?.hash ?? []);
  const unknown = hashes.filter((hash) => !state.statuses.has(hash));
  return {
    state,
    effects: [
      ...(page === undefined ? [] : [readPageEffect(state, page)]),
      ...(unknown.length === 0 ? [] : [readStatusesEffect(hashes, unknown)]),
    ],
  };
}

function readPageEffect({ list, position }: BlobsState, page: number): Effect<BlobsState> {
  const request = { start: list.starts[page] ?? "", rows: list.pageRows };
  const selected = rowAt(list, position.selected)?.hash;
  return callEffect(
    "page",
    async ({ cluster, options }) => {
      const [read, status] = await Promise.all([
        readBlobPage(cluster.client, request, options),
        selected === undefined ? undefined : cluster.client.blobs.status(selected, options),
      ]);
      return { read, status };
    },
    (state, { read, status }: { read: ListPage<BlobRow>; status: StoredBlobStatus | undefined }, context) => {
      const updated = withPage(state.list, page, read);
      const extent = { count: updated.count, rows: listRowsOf(context) };
      const nextPosition = selectRow(state.position, state.position.selected, extent);
      const statuses = status === undefined ? state.statuses : new Map(state.statuses).set(status.hash, status);
      return settle({ list: updated, position: nextPosition, statuses }, context);
    },
  );
}

/**
 * Reads which members store the blobs that have scrolled into view, and drops the statuses of blobs that have left it.
 */
function readStatusesEffect(shown: readonly string[], unknown: readonly string[]): Effect<BlobsState> {
  return callEffect(
    "copies",
    ({ cluster, options }) => Promise.all(unknown.map((hash) => cluster.client.blobs.status(hash, options))),
    (state, read: readonly (StoredBlobStatus | undefined)[]) => {
      const known = shown.flatMap((hash) => state.statuses.get(hash) ?? []);
      const found = read.filter((status) => status !== undefined);
      return { state: { ...state, statuses: new Map([...known, ...found].map((status) => [status.hash, status])) } };
    },
  );
}

function blobLines(state: BlobsState, context: ScreenContext): readonly Line[] {
  const { columns, rows, appearance } = context;
  const { list, position, statuses } = state;
  if (list.count === 0) {
    if (!list.isComplete) return unreadLines(context);
    const none = noneText("blobs", '"aspen blob add FILE" stores one', context);
    return [[toned("faint", list.starts[0] === "" ? none : 'no blob from that hash on; ":blobs all" lists all')]];
  }
  const cells = shownRows(state, listRowsOf(context)).map((row) => (row === undefined ? [] : blobCells(row, statuses)));
  const leftWidth = Math.floor(columns * LIST_SHARE);
  const view = { columns: leftWidth, appearance, selected: position.selected - position.top };
  const selected = rowAt(list, position.selected);
  const right =
    selected === undefined
      ? []
      : detailLines(selected, statuses.get(selected.hash), columns - leftWidth - SEPARATOR_WIDTH, context.cluster);
  return besideLines(tableLines(COLUMNS, cells, view), right, { leftWidth, rows, appearance });
}

function blobCells({ hash, byteLength, keyCount, tags, hasAllTags }: BlobRow, statuses: Statuses): readonly Part[] {
  const copies = statuses.get(hash)?.copies;
  // A member that does not answer may have a copy too.
  const unseen = copies?.some(({ state }) => state === undefined) === true ? "+?" : "";
  return [
    hash.slice(0, HASH_DIGITS_SHOWN),
    shortBytes(byteLength),
    keyCount === 0 ? toned("warning", "0") : shortCount(keyCount),
    copies === undefined ? "-" : `${copies.filter(({ state }) => state === "complete").length}${unseen}`,
    [...tags, ...(hasAllTags ? [] : ["?"])].join(", "),
  ];
}

function detailLines(
  { hash, byteLength, keyCount, tags, hasAllTags }: BlobRow,
  status: StoredBlobStatus | undefined,
  width: number,
  cluster: ClusterView,
): readonly Line[] {
  const hashLines = hash.match(new RegExp(`.{1,${Math.max(1, width)}}`, "g")) ?? [];
  return [
    ...hashLines.map((part): Line => [toned("strong", part)]),
    [`${formatBytes(byteLength)}, ${keyCount === 1 ? "1 key" : `${keyCount} keys`}`],
    ...(keyCount === 0 ? [[toned("warning", "no key names it: it will be removed")]] : []),
    [],
    ...(status?.copies ?? []).map((copy) => replicaLine(copy, cluster)),
    [],
    ...tags.map((tag): Line => [toned("faint", "tag "), tag]),
    ...(hasAllTags ? [] : [[toned("faint", "not all tags were read")]]),
  ];
}

/** The state comes first, so that a long name does not push it off the screen. */
function replicaLine({ nodeId, state }: BlobCopy, cluster: ClusterView): Line {
  const part = state === undefined ? toned("bad", "no answer") : toned(REPLICA_TONES[state], state.padEnd(8));
  return [part, ` ${labelOf(cluster, nodeId)}`];
}
