/** A prompt for SQL queries, with a history, completion, and a result that scrolls both ways. */
import type { SqlCell, SqlQueryResult } from "@aspenjs/kv";
import { formatCount, formatDuration } from "@aspenjs/operator/internal";
import { AspenError } from "@aspenjs/runtime";
import { exportDialog } from "../actions/export-result.ts";
import { limits } from "../limits.ts";
import { LIST_START, moveInList, type ListPosition } from "../state/list-position.ts";
import { completeSql } from "../state/sql-completion.ts";
import { editField, EMPTY_FIELD, fieldLine, fieldWith, pasteText, type TextField } from "../state/text-field.ts";
import { toned, wrapText, type Line, type Part } from "../view/line.ts";
import { wideTableLines } from "../view/wide-table.ts";
import { callEffect, type Effect, type Screen, type ScreenContext, type Step } from "./screen.ts";

type Outcome =
  | { readonly kind: "none" }
  | { readonly kind: "running"; readonly sinceMs: number }
  | { readonly kind: "failed"; readonly problem: string }
  | { readonly kind: "table"; readonly result: SqlQueryResult; readonly tookMs: number };

export interface SqlState {
  readonly field: TextField;
  /** The statements that the user has run, oldest first. */
  readonly history: readonly string[];
  /** The index in `history` of the statement in the prompt. It is `history.length` while the user types a new one. */
  readonly historyAt: number;
  readonly outcome: Outcome;
  /** Whether the focus is in the result, where keys scroll, instead of in the prompt, where they edit the statement. */
  readonly isInResult: boolean;
  /**
   * Whether Esc has moved the focus from the result to the prompt, so that the next Esc leads to the previous screen.
   */
  readonly hasLeftResult: boolean;
  readonly position: ListPosition;
  readonly firstColumn: number;
}

const PROMPT = "sql> ";
const CELL_UNITS_MAX = 256;
/** Lines above the rows: the prompt, the status, the headings. */
const HEAD_ROWS = 3;

export const sqlScreen: Screen<SqlState> = {
  name: "sql",
  title: "SQL",
  initial: {
    field: EMPTY_FIELD,
    history: [],
    historyAt: 0,
    outcome: { kind: "none" },
    isInResult: false,
    hasLeftResult: false,
    position: LIST_START,
    firstColumn: 0,
  },
  bindings: [
    { keys: ["enter"], does: "run the query; in the result, open the key of the row", hint: "run", run: enter },
    { keys: ["tab"], does: "complete a table, column or keyword", hint: "complete", run: complete },
    { keys: ["up", "down", "pageup", "pagedown"], does: "earlier and later queries; in the result, scroll", run: move },
    {
      keys: ["left", "right", "home", "end"],
      does: "move in the query; in the result, scroll sideways",
      run: moveAside,
    },
    {
      keys: ["esc"],
      does: "stop the query; go to the result, to the query again, and then back",
      hint: "result/query/back",
      run: (state) => escape(state) ?? { state },
    },
    { keys: ["x"], does: "in the result: export it to a file", hint: "export (in the result)", run: exportResult },
  ],
  opened: (state) => ({ state: { ...state, hasLeftResult: false } }),
  back: escape,
  // No query starts with a digit, a sign, q, H, J or K, so in an empty prompt these keys work as on other screens.
  isTyping: ({ field, isInResult }, press) => !isInResult && (field.text !== "" || /^[a-pr-zA-GIL-Z( ]$/.test(press)),
  typed: (state, press) => {
    if (state.isInResult) return { state };
    const field = editField(state.field, press);
    return { state: field === undefined ? state : { ...state, field } };
  },
  pasted: (state, text) => ({ state: { ...state, field: pasteText(state.field, text) } }),
  lines: sqlLines,
};

function enter(state: SqlState, { nowMs }: ScreenContext): Step<SqlState> {
  if (state.isInResult) return openKey(state);
  const sql = state.field.text.trim().replace(/;$/, "");
  if (sql === "") return { state };
  const history = [...state.history.filter((earlier) => earlier !== sql), sql].slice(-limits.historyLines);
  const running: SqlState = {
    ...state,
    field: fieldWith(sql),
    history,
    historyAt: history.length,
    hasLeftResult: false,
    outcome: { kind: "running", sinceMs: nowMs },
    position: LIST_START,
    firstColumn: 0,
  };
  return { state: running, effects: [queryEffect(sql)] };
}

/** Runs the query. If the node refuses it, the error is shown in place of the table and not as a notice. */
function queryEffect(sql: string): Effect<SqlState> {
  return callEffect(
    "query",
    async ({ cluster, host, signal }): Promise<Outcome> => {
      const startMs = host.clock.nowMs();
      try {
        const result = await cluster.client.sql.query({ sql }, { deadlineMs: limits.sqlDeadlineMs, signal });
        return { kind: "table", result, tookMs: host.clock.nowMs() - startMs };
      } catch (error) {
        if (!(error instanceof AspenError)) throw error;
        return { kind: "failed", problem: error.message };
      }
    },
    (state, outcome) => ({ state: { ...state, outcome } }),
  );
}

/** Opens the keys screen at the key of the selected row, if the result has a column named `key`. */
function openKey(state: SqlState): Step<SqlState> {
  const { outcome, position } = state;
  if (outcome.kind !== "table") return { state };
  const { columns, rows } = outcome.result;
  const key = rows[position.selected]?.[columns.indexOf("key")];
  if (typeof key === "string") return { state, open: { screen: "keys", target: key } };
  return { state, notice: { text: "the result has no column with the name key", tone: "warning" } };
}

function complete(state: SqlState): Step<SqlState> {
  if (state.isInResult) return { state: { ...state, isInResult: false } };
  const { field, candidates } = completeSql(state.field);
  const next = { ...state, field };
  return candidates.length < 2
    ? { state: next }
    : { state: next, notice: { text: candidates.join("  "), tone: "faint" } };
}

function move(state: SqlState, context: ScreenContext, press: string): Step<SqlState> {
  const { outcome, history, historyAt } = state;
  if (state.isInResult) {
    const count = outcome.kind === "table" ? outcome.result.rows.length : 0;
    const extent = { count, rows: Math.max(1, context.rows - HEAD_ROWS) };
    return { state: { ...state, position: moveInList(state.position, press, extent) ?? state.position } };
  }
  const at = Math.max(0, Math.min(history.length, historyAt + (press === "up" || press === "pageup" ? -1 : 1)));
  return { state: { ...state, historyAt: at, field: fieldWith(history[at] ?? "") } };
}

function moveAside(state: SqlState, _context: ScreenContext, press: string): Step<SqlState> {
  if (!state.isInResult) return { state: { ...state, field: editField(state.field, press) ?? state.field } };
  const last = state.outcome.kind === "table" ? state.outcome.result.columns.length - 1 : 0;
  const steps: Readonly<Record<string, number>> = {
    left: state.firstColumn - 1,
    right: state.firstColumn + 1,
    home: 0,
    end: last,
  };
  return { state: { ...state, firstColumn: Math.max(0, Math.min(last, steps[press] ?? 0)) } };
}

function escape(state: SqlState): Step<SqlState> | undefined {
  const { outcome, isInResult } = state;
  if (outcome.kind === "running") {
    // An empty effect in the same slot cancels the running one, which aborts the query on its node.
    return {
      state: { ...state, outcome: { kind: "failed", problem: "stopped" } },
      effects: [{ slot: "query", run: async () => {} }],
    };
  }
  if (isInResult) return { state: { ...state, isInResult: false, hasLeftResult: true } };
  if (outcome.kind === "table") return state.hasLeftResult ? undefined : { state: { ...state, isInResult: true } };
  return state.field.text === "" ? undefined : { state: { ...state, field: EMPTY_FIELD } };
}

function exportResult(state: SqlState): Step<SqlState> {
  if (state.outcome.kind !== "table") return { state };
  return { state, dialog: exportDialog(state.outcome.result) };
}

function sqlLines(state: SqlState, { columns, rows, nowMs, appearance }: ScreenContext): readonly Line[] {
  const { field, outcome, isInResult, position, firstColumn } = state;
  const query = isInResult ? [field.text] : fieldLine(field, columns - PROMPT.length);
  const prompt: Line = [toned("accent", PROMPT), ...query];
  switch (outcome.kind) {
    case "none":
      return [prompt, [], ...helpLines()];
    case "running":
      return [prompt, [toned("faint", `running for ${formatDuration(nowMs - outcome.sinceMs)}; Esc stops it`)]];
    case "failed":
      return [prompt, ...wrapText(outcome.problem, columns).map((line): Line => [toned("bad", line)])];
    case "table": {
      const { result, tookMs } = outcome;
      const status = `${formatCount(result.rows.length)} rows in ${formatDuration(tookMs)}, at revision ${result.revision}`;
      const room = Math.max(1, rows - HEAD_ROWS);
      const shown = result.rows.slice(position.top, position.top + room).map((row) => row.map(cellPart));
      const view = { columns, appearance, selected: isInResult ? position.selected - position.top : undefined };
      return [
        prompt,
        [toned("faint", isInResult ? status : `${status}; Esc goes to the result`)],
        ...wideTableLines({ headings: result.columns, rows: shown, firstColumn }, view),
      ];
    }
  }
}

function helpLines(): readonly Line[] {
  return [
    [toned("faint", "kv(key, value, value_text, version, create_revision, mod_revision, lease_id, large_value,")],
    [toned("faint", "   deadline_ms, remaining_ms)")],
    [toned("faint", "leases(lease_id, ttl_ms, deadline_ms, key_count)")],
    [],
    [toned("faint", "SELECT key, length(value) AS size FROM kv ORDER BY size DESC LIMIT 20")],
  ];
}

function cellPart(cell: SqlCell): Part {
  if (cell === null) return toned("faint", "NULL");
  if (cell instanceof Uint8Array) return toned("faint", `x'${Buffer.from(cell.subarray(0, 24)).toString("hex")}'`);
  return String(cell).slice(0, CELL_UNITS_MAX);
}
