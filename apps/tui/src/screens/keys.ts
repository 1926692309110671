/** The screen that shows keys as a tree of folders, where the user can search, edit and watch them. */
import { createKeyDialog, deleteFolderDialog, deleteKeyDialog, editKey, type EditOutcome } from "../actions/keys.ts";
import { parentOf } from "../cluster/key-level.ts";
import type { Dialog } from "../state/dialog.ts";
import { LIST_START, moveInList, MOVES } from "../state/list-position.ts";
import { rowAt } from "../state/paged-list.ts";
import { editField, EMPTY_FIELD, pasteText, type TextField } from "../state/text-field.ts";
import { narrowed } from "../state/ticket-scope.ts";
import { VALUE_FORMS } from "../view/value-lines.ts";
import {
  countOf,
  countShownFolders,
  followEffect,
  goToKey,
  hasEarlierRows,
  KEYS_START,
  openFolder,
  reloadPage,
  searchEffect,
  selectedRow,
  settle,
  withPosition,
  type FollowState,
  type KeysState,
} from "./keys/keys-state.ts";
import { keysLines, valueRowsOf } from "./keys/keys-view.ts";
import {
  action,
  callEffect,
  DELETE_KEYS,
  listRowsOf,
  periodic,
  type Notice,
  type Screen,
  type ScreenContext,
  type Step,
} from "./screen.ts";

export const keysScreen: Screen<KeysState> = {
  name: "keys",
  aliases: ["kv", "tree"],
  title: "Keys",
  initial: KEYS_START,
  bindings: [
    { keys: MOVES, does: "move; in a value that has the whole screen, scroll", run: move },
    {
      keys: ["enter", "right", "l"],
      does: "open the folder, or the value on the whole screen",
      hint: "open",
      run: enter,
    },
    { keys: ["left", "h", "backspace"], does: "go to the folder above", run: leave },
    {
      keys: ["/"],
      does: "search below this folder, while you type",
      hint: "search",
      run: (state) => ({ state: { ...state, search: newSearch(EMPTY_FIELD), isZoomed: false, follow: undefined } }),
    },
    {
      keys: ["v"],
      does: "show the value as text, JSON or hex",
      hint: "form",
      run: (state) => {
        const form = VALUE_FORMS[(VALUE_FORMS.indexOf(state.form) + 1) % VALUE_FORMS.length] ?? "auto";
        return { state: { ...state, form, valueTop: 0 }, notice: { text: `values as ${form}`, tone: "good" } };
      },
    },
    { keys: ["f"], does: "follow changes of the key or folder", hint: "follow", run: follow },
    { keys: ["F"], does: "follow changes of everything in this folder", run: followFolder },
    { keys: ["e"], does: "edit the value in your editor ($EDITOR)", hint: "edit", isWrite: true, run: edit },
    action(["n"], "create a key", "new", ({ folder }) => createKeyDialog(folder)),
    action([...DELETE_KEYS, "D"], "delete the key, or all keys of the folder", "delete", deleteDialog),
    { keys: ["L"], does: "go to the lease of the key", run: openLease },
  ],
  opened: (state, context, target) => {
    if (target !== undefined) {
      const step = goToKey(state, target);
      return { ...step, state: { ...step.state, entrance: step.state.folder } };
    }
    const settled = settle({ ...state, counts: new Map() }, context);
    // Leaving the screen has ended its watch and any unfinished search, so they start again.
    const { search, follow: followed } = state;
    const isUnfinished = search !== undefined && search.field.text !== "" && search.progress.kind !== "complete";
    const effects = [
      reloadPage(state),
      ...(settled.effects ?? []),
      ...(isUnfinished ? [searchEffect(state, search.field.text)] : []),
      ...(followed === undefined ? [] : [followEffect(followed)]),
    ];
    return { state: { ...settled.state, follow: followed && newFollow(followed.key, followed.isFolder) }, effects };
  },
  back: escape,
  ticked: (state, context) => {
    const { cluster } = context;
    // The page is read again only if a node has applied a log entry since it was last read.
    const applied = Math.max(0, ...cluster.nodes.map(({ reading }) => reading?.answer.metrics.appliedIndex ?? 0));
    const isCurrent = state.label !== undefined && applied <= state.label.appliedIndex;
    return isCurrent || state.search !== undefined || state.follow !== undefined
      ? countShownFolders(state, context)
      : { state, effects: [periodic(reloadPage(state))] };
  },
  isTyping: ({ search }) => search?.isTyping === true,
  typed: (state, press) => {
    const { search } = state;
    if (search?.isTyping !== true) return { state };
    const field = editField(search.field, press);
    return field === undefined || field === search.field ? { state } : searchFor(state, field);
  },
  pasted: (state, text) => searchFor(state, pasteText(state.search?.field ?? EMPTY_FIELD, text)),
  lines: keysLines,
};

function newSearch(field: TextField): NonNullable<KeysState["search"]> {
  return { field, isTyping: true, rows: [], progress: { kind: "searching" }, position: LIST_START };
}

function searchFor(state: KeysState, field: TextField): Step<KeysState> {
  if (field.text === "") return { state: { ...state, search: newSearch(field) } };
  const rows = state.search?.rows ?? [];
  return { state: { ...state, search: { ...newSearch(field), rows } }, effects: [searchEffect(state, field.text)] };
}

function move(state: KeysState, context: ScreenContext, press: string): Step<KeysState> {
  const rows = listRowsOf(context);
  if (state.isZoomed) {
    const extent = { count: valueRowsOf(state, context), rows: 1 };
    const position = moveInList({ selected: state.valueTop, top: 0 }, press, extent);
    const isPage = press === "pageup" || press === "pagedown";
    const step = isPage ? (rows - 1) * (press === "pageup" ? -1 : 1) : 0;
    const top = isPage ? state.valueTop + step : (position?.selected ?? 0);
    return { state: { ...state, valueTop: Math.max(0, Math.min(extent.count - 1, top)) } };
  }
  if (hasEarlierRows(state)) {
    const first = rowAt(state.list, 0)?.key;
    if (press === "home" || press === "g") return openFolder(state, state.folder);
    if (["up", "k", "pageup"].includes(press) && state.position.selected === 0) {
      return openFolder(state, state.folder, first);
    }
  }
  const position = state.search?.position ?? state.position;
  const moved = moveInList(position, press, { count: countOf(state), rows });
  return moved === undefined ? { state } : settle(withPosition(state, moved), context);
}

function enter(state: KeysState, _context: ScreenContext, press: string): Step<KeysState> {
  const { search } = state;
  if (search?.isTyping === true) {
    // While the user types a search, the right arrow moves the text cursor and opens nothing.
    if (press === "right") {
      return { state: { ...state, search: { ...search, field: editField(search.field, press) ?? search.field } } };
    }
    return { state: { ...state, search: { ...search, isTyping: false } } };
  }
  const row = selectedRow(state);
  if (row === undefined) return { state };
  if (row.kind === "folder") return openFolder(state, row.key);
  return { state: { ...state, isZoomed: true, valueTop: 0 } };
}

function leave(state: KeysState, _context: ScreenContext, press: string): Step<KeysState> {
  const { search, folder, isZoomed } = state;
  if (search?.isTyping === true) {
    const field = editField(search.field, press) ?? search.field;
    return press === "backspace" ? searchFor(state, field) : { state: { ...state, search: { ...search, field } } };
  }
  if (isZoomed) return { state: { ...state, isZoomed: false } };
  if (search !== undefined) return { state: { ...state, search: undefined } };
  return folder === "" ? { state } : openFolder(state, parentOf(folder), folder);
}

function escape(state: KeysState, context: ScreenContext): Step<KeysState> | undefined {
  const { follow: followed, isZoomed, search, folder } = state;
  if (followed !== undefined) {
    return { state: { ...state, follow: undefined }, effects: [{ slot: "follow", run: async () => {} }] };
  }
  if (isZoomed) return { state: { ...state, isZoomed: false } };
  if (search === undefined) {
    return state.entrance.startsWith(folder) ? undefined : openFolder(state, parentOf(folder), folder);
  }
  // When a search is closed, the key that was found stays selected, and its folder is opened.
  const row = search.isTyping ? undefined : selectedRow(state);
  return row === undefined
    ? settle({ ...state, search: undefined }, context)
    : goToKey({ ...state, search: undefined }, row.key);
}

function follow(state: KeysState, context: ScreenContext): Step<KeysState> {
  const row = selectedRow(state);
  if (row === undefined) return { state };
  return startFollowing(state, row.kind === "folder" ? folderFollow(row.key, context) : newFollow(row.key, false));
}

function followFolder(state: KeysState, context: ScreenContext): Step<KeysState> {
  return startFollowing(state, folderFollow(state.folder, context));
}

function folderFollow(folder: string, { cluster }: ScreenContext): FollowState {
  return newFollow(narrowed(folder, cluster.ticket.keyPrefixes), true);
}

function newFollow(key: string, isFolder: boolean): FollowState {
  return { key, isFolder, isOpen: false, changes: [], problem: undefined };
}

function startFollowing(state: KeysState, followed: FollowState): Step<KeysState> {
  return { state: { ...state, follow: followed }, effects: [followEffect(followed)] };
}

const EDIT_NOTICES: Readonly<Record<Exclude<EditOutcome["kind"], "conflict" | "failed">, Notice>> = {
  saved: { text: "saved", tone: "good" },
  unchanged: { text: "nothing was changed", tone: "good" },
  gone: { text: "the key was deleted", tone: "warning" },
};

function edit(state: KeysState): Step<KeysState> {
  const row = selectedRow(state);
  if (row?.kind !== "key") return { state, notice: { text: "select a key to edit", tone: "warning" } };
  const { key } = row;
  const editing = callEffect<KeysState, EditOutcome>(
    "edit",
    (resources) => editKey(key, resources),
    (present, outcome) => {
      if (outcome.kind === "conflict") return { state: present, dialog: outcome.dialog };
      if (outcome.kind === "failed") return { state: present, notice: { text: outcome.problem, tone: "bad" } };
      return { state: present, notice: EDIT_NOTICES[outcome.kind], effects: [reloadPage(present)] };
    },
  );
  return { state, effects: [editing] };
}

function deleteDialog(state: KeysState): Dialog | undefined {
  const row = selectedRow(state);
  if (row === undefined) return undefined;
  return row.kind === "folder" ? deleteFolderDialog(row.key) : deleteKeyDialog(row.key, row.modRevision);
}

function openLease(state: KeysState): Step<KeysState> {
  const leaseId = state.value?.entry?.leaseId;
  if (leaseId === undefined) return { state, notice: { text: "this key has no lease", tone: "warning" } };
  return { state, open: { screen: "leases", target: String(leaseId) } };
}
