/** Documents with their values, and how far keys are exported to them or imported from them. */
import type { AspenClient } from "@aspenjs/client";
import type { CallOptions, DocumentStatus, DocumentValue, KeyTransfer } from "@aspenjs/kv";
import { formatDuration, printable, printableValue } from "@aspenjs/operator/internal";
import { AspenError } from "@aspenjs/runtime";
import {
  createDocumentDialog,
  removeDocumentDialog,
  shareDocumentDialog,
  toggleImportDialog,
} from "../actions/documents.ts";
import { documentPrefixOf } from "../cluster/document-reach.ts";
import { limits } from "../limits.ts";
import { LIST_START, moveInList, MOVES, selectRow, type ListPosition } from "../state/list-position.ts";
import { problemText } from "../state/ticket-scope.ts";
import { besideLines, SEPARATOR_WIDTH, toned, type Line, type Part } from "../view/line.ts";
import { shortCount } from "../view/short-text.ts";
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
} from "./screen.ts";
import { noneText, textLines, unreadLines } from "./unread.ts";

export interface DocumentsState {
  /** The documents of the cluster, or `undefined` until they have been read. */
  readonly documents: readonly DocumentStatus[] | undefined;
  readonly position: ListPosition;
  /** The name of the selected document and its first values, for the preview. */
  readonly values: Preview;
}

interface Preview {
  readonly name: string;
  readonly first: readonly DocumentValue[];
  /** Why the values could not be read. */
  readonly problem?: string;
}

const COLUMNS: readonly TableColumn[] = [
  { heading: "NAME" },
  { heading: "ENTRIES", align: "right" },
  { heading: "PEERS", align: "right" },
  { heading: "KEYS", widthMin: 4, dropOrder: 1 },
];
const READ_DOCUMENTS = 1_000;
const LIST_SHARE = 0.5;
const documentAction = rowActions(selectedOf);

export const documentsScreen: Screen<DocumentsState> = {
  name: "documents",
  aliases: ["document", "doc"],
  title: "Docs",
  initial: { documents: undefined, position: LIST_START, values: { name: "", first: [] } },
  bindings: [
    {
      keys: MOVES,
      does: "select a document",
      run: (state, context, press) => {
        const extent = { count: state.documents?.length ?? 0, rows: listRowsOf(context) };
        const next = { ...state, position: moveInList(state.position, press, extent) ?? state.position };
        return { state: next, effects: [readEffect(next)] };
      },
    },
    {
      keys: ["enter"],
      does: "show the keys and values of the document",
      hint: "open",
      run: (state) => {
        const target = selectedOf(state)?.name;
        return target === undefined ? { state } : { state, open: { screen: "document values", target } };
      },
    },
    action(["n"], "create a document, or join one by its ticket", "new", createDocumentDialog),
    documentAction(["t"], "issue a ticket for the document", "share", shareDocumentDialog),
    documentAction(["e"], "stop or continue the import of keys from the document", "import", toggleImportDialog),
    documentAction(DELETE_KEYS, "remove the document from all nodes", "remove", removeDocumentDialog),
  ],
  opened: (state, _context, target) => ({ state, effects: [readEffect(state, target)] }),
  ticked: (state) => ({ state, effects: [periodic(readEffect(state))] }),
  lines: documentLines,
};

function selectedOf({ documents = [], position }: DocumentsState): DocumentStatus | undefined {
  return documents[position.selected];
}

/**
 * Reloads the list of documents, reading only those near the selection. The rows far above it are kept as they are, and
 * the list grows as the selection moves down.
 */
async function readAround(
  { documents }: Pick<AspenClient, "documents">,
  state: DocumentsState,
  target: string | undefined,
  options: CallOptions,
): Promise<readonly DocumentStatus[]> {
  const above = (state.documents ?? []).slice(0, Math.max(0, state.position.selected - READ_DOCUMENTS / 2));
  const near = await documents.list({ ...options, after: above.at(-1)?.name ?? "", limit: READ_DOCUMENTS });
  const all = [...above, ...near];
  if (target === undefined || near.length < READ_DOCUMENTS || all.some(({ name }) => name === target)) return all;
  const far = await documents.list({ ...options, prefix: target, limit: 1 });
  return [...all, ...far.filter(({ name }) => name === target)];
}

function readEffect(state: DocumentsState, target = selectedOf(state)?.name): Effect<DocumentsState> {
  return callEffect(
    "documents",
    async ({ cluster, options }): Promise<{ documents: readonly DocumentStatus[]; values: Preview }> => {
      const documents = await readAround(cluster.client, state, target, options);
      const name = (documents.find((document) => document.name === target) ?? documents[0])?.name;
      if (name === undefined) return { documents, values: { name: "", first: [] } };
      const request = { prefix: documentPrefixOf(name, cluster.ticket), limit: limits.documentValuesShown };
      try {
        const { values } = await cluster.client.documents.open(name).list(request, options);
        return { documents, values: { name, first: values } };
      } catch (error) {
        if (!(error instanceof AspenError)) throw error;
        return { documents, values: { name, first: [], problem: problemText(error, cluster.ticket) } };
      }
    },
    (current, { documents, values }, context) => {
      const selected = Math.max(
        0,
        documents.findIndex((document) => document.name === values.name),
      );
      const position = selectRow(current.position, selected, { count: documents.length, rows: listRowsOf(context) });
      return { state: { documents, position, values } };
    },
  );
}

function documentLines(state: DocumentsState, context: ScreenContext): readonly Line[] {
  const { columns, rows, appearance } = context;
  const { documents, position, values } = state;
  const selected = selectedOf(state);
  if (documents === undefined) return unreadLines(context);
  if (selected === undefined) {
    return [[toned("faint", noneText("documents", '"aspen doc create NAME" creates one', context))]];
  }
  const cells = documents.slice(position.top, position.top + listRowsOf(context)).map(documentCells);
  const leftWidth = Math.floor(columns * LIST_SHARE);
  const view = { columns: leftWidth, appearance, selected: position.selected - position.top };
  const shown = values.name === selected.name ? values : { name: selected.name, first: [] };
  const right = detailLines(selected, shown, columns - leftWidth - SEPARATOR_WIDTH);
  return besideLines(tableLines(COLUMNS, cells, view), right, { leftWidth, rows, appearance });
}

function documentCells({ name, entryCount, peerCount, exportedPrefixes, imported }: DocumentStatus): readonly Part[] {
  const keys = exportedPrefixes.length > 0 ? "out" : imported === undefined ? "-" : imported.isEnabled ? "in" : "off";
  return [printable(name), shortCount(entryCount), shortCount(peerCount), keys];
}

function detailLines(
  { name, documentId, exportedPrefixes, imported, transfer, heldBack = [] }: DocumentStatus,
  { first, problem }: Preview,
  width: number,
): readonly Line[] {
  const exported = exportedPrefixes.length === 0 ? [] : [[`exports ${exportedPrefixes.map(printable).join(" ")}`]];
  const chosen = imported?.prefixes.length === 0 ? "all keys" : imported?.prefixes.map(printable).join(" ");
  return [
    [toned("strong", printable(name))],
    [toned("faint", documentId.slice(0, width))],
    ...exported,
    ...(imported === undefined ? [] : [[`imports ${chosen}, priority ${imported.priority}`]]),
    ...(transfer === undefined ? [] : [transferLine(transfer)]),
    ...heldBack.map((reason): Line => [toned("warning", printable(reason))]),
    [],
    ...(problem === undefined ? [] : textLines(`not read: ${problem}`, "warning", { columns: width })),
    ...first.map((value): Line => {
      const text = value.value === undefined ? "(large)" : printableValue(value.value, width);
      return [toned("faint", `${printable(value.key)} `), text];
    }),
  ];
}

function transferLine({ problem, equalForMs, waitingKeys }: KeyTransfer): Line {
  if (problem !== undefined) return [toned("bad", `stuck: ${printable(problem)}`)];
  if (equalForMs === undefined) return [toned("warning", `${shortCount(waitingKeys)} keys left to compare`)];
  return [toned("good", `equal for ${formatDuration(Math.floor(equalForMs / 1_000) * 1_000)}`)];
}
