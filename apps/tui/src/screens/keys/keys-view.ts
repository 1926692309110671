/** Draws the keys screen: the list of a folder, the selected value, and the changes of a watch. */
import { formatCount, formatDuration, printableEntryValue } from "@aspenjs/operator/internal";
import { limits } from "../../limits.ts";
import { rowAt } from "../../state/paged-list.ts";
import { fieldLine } from "../../state/text-field.ts";
import { hasPrefixes, reachIn } from "../../state/ticket-scope.ts";
import { besideLines, selectedLine, SEPARATOR_WIDTH, toned, type Line, type Part } from "../../view/line.ts";
import { shortAge, shortBytes, shortCount } from "../../view/short-text.ts";
import { valueLines } from "../../view/value-lines.ts";
import { listRowsOf, type ScreenContext } from "../screen.ts";
import { noneText, textLines, unreadLines } from "../unread.ts";
import { selectedRow, type FollowState, type KeySearchState, type KeysState, type ReadValue } from "./keys-state.ts";

const LIST_SHARE = 0.45;

export function keysLines(state: KeysState, context: ScreenContext): readonly Line[] {
  const { columns, appearance } = context;
  if (state.follow !== undefined) return followLines(state.follow, context);
  if (reachIn(state.folder, context.cluster.ticket.keyPrefixes).length === 0) {
    const text =
      'The ticket does not reach this folder. Left leads to the keys that it reaches, and "aspen cluster ticket" issues another ticket.';
    return [[toned("strong", state.folder)], ...textLines(text, "warning", context)];
  }
  if (state.readAtMs === undefined && state.search === undefined) {
    return [headLine(state, context), ...unreadLines(context)];
  }
  const rows = listRowsOf(context);
  if (state.isZoomed) return [headLine(state, context), ...valuePane(state, columns, rows, context)];
  const leftWidth = Math.floor((columns - SEPARATOR_WIDTH) * LIST_SHARE);
  const right = valuePane(state, columns - SEPARATOR_WIDTH - leftWidth, rows, context);
  const progress = state.search?.progress;
  const failure = progress?.kind === "failed" ? `not all keys were searched: ${progress.problem}` : undefined;
  return [
    headLine(state, context),
    ...(failure === undefined ? [] : textLines(failure, "warning", context)),
    ...besideLines(listLines(state, context), right, { leftWidth, rows, appearance }),
  ];
}

function progressText({ rows, progress }: KeySearchState): string {
  if (progress.kind === "searching") return "searching";
  if (progress.kind === "failed") return `${rows.length} start with it`;
  return rows.length < limits.searchRows ? `${rows.length} found` : `the first ${rows.length} found`;
}

function headLine(
  { folder, search, list, label, readAtMs }: KeysState,
  { nowMs, columns, cluster }: ScreenContext,
): Line {
  const top = hasPrefixes(cluster.ticket) ? "keys of this ticket" : "all keys";
  const place = toned("strong", folder === "" ? top : folder);
  if (search !== undefined) {
    const field = search.isTyping ? fieldLine(search.field, columns) : [search.field.text];
    return [toned("accent", "/"), ...field, "  ", toned("faint", `${progressText(search)} in `), place];
  }
  if (readAtMs === undefined) return [place];
  const isStale = label?.consistency === "stale";
  const ageMs = nowMs - readAtMs;
  const parts: Part[] = [
    place,
    toned("faint", `  ${list.count}${list.isComplete ? "" : "+"} here, revision ${label?.revision}`),
  ];
  if (isStale) parts.push(toned("warning", "  no leader: from one node, may be old"));
  else if (ageMs > limits.callDeadlineMs) parts.push(toned("warning", `  read ${shortAge(ageMs)} ago`));
  return parts;
}

function listLines(state: KeysState, context: ScreenContext): readonly Line[] {
  const { search, list, position, folder } = state;
  const { top, selected } = search?.position ?? position;
  const isEmpty =
    search === undefined
      ? list.isComplete && list.count === 0
      : search.progress.kind === "complete" && search.rows.length === 0;
  if (isEmpty) {
    return [
      [
        toned(
          "faint",
          search === undefined ? noneText("keys", "press w, then n to create one", context) : "nothing found",
        ),
      ],
    ];
  }
  return Array.from({ length: listRowsOf(context) }, (_, at): Line => {
    const row = search === undefined ? rowAt(list, top + at) : search.rows[top + at];
    if (row === undefined) return [];
    const name = row.key.slice(folder.length);
    const keyCount = state.counts.get(row.key)?.count;
    const count = toned("faint", keyCount === undefined ? "" : ` (${shortCount(keyCount)})`);
    const line: Line = row.kind === "folder" ? [toned("accent", name), count] : [name === "" ? "(no name)" : name];
    return top + at === selected ? selectedLine(line) : line;
  });
}

function valuePane(state: KeysState, columns: number, rows: number, context: ScreenContext): readonly Line[] {
  const row = selectedRow(state);
  if (row === undefined) return [];
  if (row.kind === "folder") {
    const count = state.counts.get(row.key)?.count;
    const keys = count === undefined ? "" : `${formatCount(count)} ${count === 1 ? "key" : "keys"}`;
    return [[toned("strong", row.key)], [keys], [toned("faint", "Enter opens, d deletes, f follows")]];
  }
  const { value, form, valueTop } = state;
  if (value?.key !== row.key) return [[toned("strong", row.key)]];
  if (value.entry === undefined) return [[toned("strong", row.key)], [toned("warning", "was deleted")]];
  const head = entryLines(value, context);
  const lines = valueLines(value.entry, { form, columns, appearance: context.appearance });
  const room = Math.max(1, rows - head.length);
  const top = Math.min(valueTop, Math.max(0, lines.length - room));
  return [...head, ...lines.slice(top, top + room).map((line): Line => [line])];
}

function entryLines({ key, entry, remainingMs, atMs }: ReadValue, { nowMs, cluster }: ScreenContext): readonly Line[] {
  if (entry === undefined) return [];
  const { byteLength } = entry.blob === undefined ? entry.value : entry.blob;
  const { version, createRevision, modRevision, leaseId, expiry } = entry;
  const leftMs = Math.max(0, (remainingMs ?? 0) - (nowMs - atMs));
  // To a ticket with key prefixes, a lease that also has other keys looks like one that has ended.
  const absent = hasPrefixes(cluster.ticket) ? "ended, or hidden from this ticket" : "has ended";
  const left = remainingMs === undefined ? absent : `${formatDuration(Math.floor(leftMs / 1_000) * 1_000)} left`;
  const lifetime =
    leaseId === undefined ? expiry && `time to live ${formatDuration(expiry.ttlMs)}` : `lease ${leaseId}`;
  return [
    [toned("strong", key)],
    [
      toned(
        "faint",
        `revision ${modRevision}  created ${createRevision}  version ${version}  ${shortBytes(byteLength)}`,
      ),
    ],
    ...(lifetime === undefined ? [] : [[toned("warning", `${lifetime}, ${left}`)]]),
    [],
  ];
}

/** Returns how many lines the value takes on the screen, which limits how far it can be scrolled. */
export function valueRowsOf(state: KeysState, { columns, appearance }: ScreenContext): number {
  const entry = state.value?.entry;
  return entry === undefined ? 0 : valueLines(entry, { form: state.form, columns, appearance }).length;
}

function followLines(
  { key, isFolder, isOpen, changes, problem }: FollowState,
  { rows, columns }: ScreenContext,
): readonly Line[] {
  const what = isFolder ? (key === "" ? "all keys" : `keys with prefix ${key}`) : key;
  const shown = changes.slice(-Math.max(1, rows - 2));
  const waiting = isOpen ? "waiting for a change" : "connecting";
  const status = changes.length === 0 ? `${waiting}; Esc ends` : "Esc ends";
  return [
    [toned("strong", `Changes of ${what}`), "  ", toned("faint", problem === undefined ? status : "")],
    ...(problem === undefined ? [] : textLines(`ended: ${problem}`, "bad", { columns })),
    ...shown.map(({ revision, change }): Line => {
      const number = toned("faint", `${String(revision).padStart(8)}  `);
      if (change.kind === "delete") return [number, toned("bad", "delete  "), change.key];
      return [
        number,
        toned("good", "set     "),
        change.entry.key,
        toned("faint", " = "),
        printableEntryValue(change.entry, columns),
      ];
    }),
  ];
}
