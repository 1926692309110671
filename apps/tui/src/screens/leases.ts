/** Leases with their time left and their keys; and how many watches are open. */
import type { LeaseId } from "@aspenjs/kv";
import { formatDuration } from "@aspenjs/operator/internal";
import { grantLeaseDialog, revokeLeaseDialog } from "../actions/leases.ts";
import { readLeasePage, type LeaseRow } from "../cluster/lease-page.ts";
import { limits } from "../limits.ts";
import { labelOf } from "../state/cluster-view.ts";
import { LIST_START, moveInList, MOVES, selectRow, type ListPosition } from "../state/list-position.ts";
import {
  emptyList,
  missingPage,
  selectedIn,
  selectedPage,
  shownRows,
  withPage,
  type ListPage,
  type PagedList,
} from "../state/paged-list.ts";
import { hasPrefixes } from "../state/ticket-scope.ts";
import { besideLines, toned, type Line, type Part } from "../view/line.ts";
import { tableLines, type TableColumn } from "../view/table.ts";
import {
  action,
  callEffect,
  DELETE_KEYS,
  periodic,
  type Effect,
  type Screen,
  type ScreenContext,
  type Step,
} from "./screen.ts";
import { textLines, unreadLines } from "./unread.ts";

export interface LeasesState {
  readonly list: PagedList<LeaseRow & { readonly readAtMs: number }>;
  readonly position: ListPosition;
  /** Keys of the lease that is selected. */
  readonly keys:
    | { readonly leaseId: LeaseId; readonly keyCount: number; readonly names: readonly string[] }
    | undefined;
}

const COLUMNS: readonly TableColumn[] = [
  { heading: "LEASE" },
  { heading: "LEFT", align: "right" },
  { heading: "LIFETIME", align: "right" },
  { heading: "KEYS", align: "right" },
];
/** The rows that are not part of the list: the column headings, and the line about watches. */
const FRAME_ROWS = 2;
const LIST_WIDTH_MAX = 50;
const NOT_LISTED =
  "A ticket with key prefixes may not list leases. The screen Keys shows the lease of each key. To list them all, " +
  'start the dashboard with a ticket without prefixes, from "aspen cluster ticket --access read".';
const LEASES_START: LeasesState = { list: emptyList(limits.leasePageRows), position: LIST_START, keys: undefined };

export const leasesScreen: Screen<LeasesState> = {
  name: "leases",
  aliases: ["lease", "watches"],
  title: "Leases",
  initial: LEASES_START,
  bindings: [
    {
      keys: MOVES,
      does: "select a lease",
      run: (state, context, press) => {
        const position = moveInList(state.position, press, { count: state.list.count, rows: listRowsOf(context) });
        return settle(position === undefined ? state : { ...state, position }, context);
      },
    },
    { keys: ["enter"], does: "go to the first key of the lease", hint: "keys", run: openKeys },
    {
      keys: ["a"],
      does: "keep the lease alive: its lifetime starts again",
      hint: "keep alive",
      isWrite: true,
      run: keepAlive,
    },
    action(DELETE_KEYS, "revoke the lease, which deletes its keys", "revoke", (state) => {
      const lease = selectedIn(state);
      return lease && revokeLeaseDialog(lease.leaseId);
    }),
    action(["n"], "grant a lease", "new", grantLeaseDialog),
  ],
  opened: (state, { cluster }, target) => {
    if (hasPrefixes(cluster.ticket)) return { state: LEASES_START };
    const leaseId = Number(target);
    if (target === undefined) return { state, effects: [readPageEffect(state, 0)] };
    if (!Number.isSafeInteger(leaseId)) return { state: LEASES_START, effects: [readPageEffect(LEASES_START, 0)] };
    // A lease was asked for by its ID, so the list is read anew, with that lease as its first row.
    const list = { ...emptyList<LeaseRow & { readAtMs: number }>(limits.leasePageRows), starts: [String(leaseId - 1)] };
    const next: LeasesState = { ...state, list, position: LIST_START };
    return { state: next, effects: [readPageEffect(next, 0)] };
  },
  ticked: (state, { cluster }) =>
    hasPrefixes(cluster.ticket)
      ? { state }
      : { state, effects: [periodic(readPageEffect(state, selectedPage(state)))] },
  lines: leaseLines,
};

function listRowsOf({ rows }: ScreenContext): number {
  return Math.max(1, rows - FRAME_ROWS);
}

function settle(state: LeasesState, context: ScreenContext): Step<LeasesState> {
  const page = missingPage(state.list, state.position.top, listRowsOf(context));
  const lease = selectedIn(state);
  const isNew =
    lease !== undefined && (state.keys?.leaseId !== lease.leaseId || state.keys.keyCount !== lease.keyCount);
  return {
    state,
    effects: [
      ...(page === undefined ? [] : [readPageEffect(state, page)]),
      ...(isNew ? [readKeysEffect(lease.leaseId)] : []),
    ],
  };
}

function readPageEffect({ list }: LeasesState, page: number): Effect<LeasesState> {
  const request = { start: list.starts[page] ?? "", rows: list.pageRows };
  return callEffect(
    "page",
    ({ cluster, options }) => readLeasePage(cluster.client, request, options),
    (state, read: ListPage<LeaseRow>, context) => {
      const rows = read.rows.map((lease) => ({ ...lease, readAtMs: context.nowMs }));
      const updated = withPage(state.list, page, { rows, next: read.next });
      const extent = { count: updated.count, rows: listRowsOf(context) };
      return settle(
        { ...state, list: updated, position: selectRow(state.position, state.position.selected, extent) },
        context,
      );
    },
  );
}

function readKeysEffect(leaseId: LeaseId): Effect<LeasesState> {
  return callEffect(
    "keys",
    ({ cluster, options }) => {
      const request = { leaseId, keysLimit: limits.leaseKeysShown, fallback: "local" } as const;
      return cluster.client.store.getLease(request, options);
    },
    (state, { keyCount, keys: names }) => ({ state: { ...state, keys: { leaseId, keyCount, names } } }),
  );
}

function openKeys(state: LeasesState): Step<LeasesState> {
  const [key] = state.keys?.names ?? [];
  if (key === undefined) return { state, notice: { text: "this lease has no keys", tone: "warning" } };
  return { state, open: { screen: "keys", target: key } };
}

function keepAlive(state: LeasesState): Step<LeasesState> {
  const lease = selectedIn(state);
  if (lease === undefined) return { state };
  const { leaseId } = lease;
  const renewal = callEffect<LeasesState, unknown>(
    "keep alive",
    ({ cluster, options }) => cluster.client.store.keepLeaseAlive(leaseId, options),
    (present) => ({
      state: present,
      notice: { text: `lease ${leaseId} starts again`, tone: "good" },
      effects: [readPageEffect(present, selectedPage(present))],
    }),
  );
  return { state, effects: [renewal] };
}

function leaseLines(state: LeasesState, context: ScreenContext): readonly Line[] {
  const { columns, rows, nowMs, appearance } = context;
  const { list, position, keys } = state;
  const watches = watchLine(context);
  if (hasPrefixes(context.cluster.ticket)) return [watches, ...textLines(NOT_LISTED, "warning", context)];
  if (list.count === 0) {
    if (!list.isComplete) return [watches, ...unreadLines(context)];
    const text =
      list.starts[0] === ""
        ? "no leases; press w, then n to grant one"
        : 'no lease from that ID on; ":leases all" lists all';
    return [watches, [toned("faint", text)]];
  }
  const shown = shownRows(state, listRowsOf(context)).map((lease) => (lease ? leaseCells(lease, nowMs) : []));
  const leftWidth = Math.min(LIST_WIDTH_MAX, Math.floor(columns * 0.6));
  const view = { columns: leftWidth, appearance, selected: position.selected - position.top };
  const right: Line[] = [[toned("strong", "KEYS OF THE LEASE")], ...(keys?.names ?? []).map((name): Line => [name])];
  if (keys !== undefined && keys.keyCount > keys.names.length) right.push([toned("faint", `${keys.keyCount} in all`)]);
  return [watches, ...besideLines(tableLines(COLUMNS, shown, view), right, { leftWidth, rows: rows - 1, appearance })];
}

function leaseCells(lease: LeaseRow & { readonly readAtMs: number }, nowMs: number): readonly Part[] {
  const leftMs = Math.max(0, lease.remainingMs - (nowMs - lease.readAtMs));
  const left = formatDuration(Math.floor(leftMs / 1_000) * 1_000);
  const isShort = leftMs < lease.ttlMs * 0.2;
  return [
    String(lease.leaseId),
    isShort ? toned("warning", left) : left,
    formatDuration(lease.ttlMs),
    lease.keyCount === undefined ? "-" : String(lease.keyCount),
  ];
}

/** Returns the line with the number of open watches, in all and on each node. Nodes do not report which clients own them. */
function watchLine({ cluster }: ScreenContext): Line {
  const counts = cluster.nodes.flatMap(({ member: { nodeId }, reading }) =>
    reading?.activity === undefined ? [] : [{ nodeId, count: reading.activity.watchCount }],
  );
  const busy = counts.filter(({ count }) => count > 0).toSorted((left, right) => right.count - left.count);
  const total = busy.reduce((sum, { count }) => sum + count, 0);
  const unseen = counts.length === 0 || counts.length < cluster.nodes.length ? "+?" : "";
  const shares = busy.map(({ nodeId, count }) => `${count} on ${labelOf(cluster, nodeId)}`);
  return [toned("strong", "Open watches  "), `${total}${unseen}  `, toned("faint", shares.join(", "))];
}
