/** The replicated log as it grows, and what each command does. */
import type { LogAction } from "@aspenjs/kv";
import { isWrite, keySetOfWrite } from "@aspenjs/kv/internal";
import { logEntryText } from "@aspenjs/operator/internal";
import type { LogIndex } from "@aspenjs/ports";
import { AspenError } from "@aspenjs/runtime";
import { sleep } from "@aspenjs/runtime/internal";
import { readLogPage, type LogPage, type ShownRecord } from "../cluster/log-page.ts";
import { limits } from "../limits.ts";
import { editField, EMPTY_FIELD, fieldLine, type TextField } from "../state/text-field.ts";
import { selectedLine, toned, type Line } from "../view/line.ts";
import { callEffect, listRowsOf, type Effect, type Screen, type ScreenContext, type Step } from "./screen.ts";
import { unreadLines } from "./unread.ts";

export interface LogState {
  /** The loaded entries of the log, in order, without those that the ticket may not see. */
  readonly records: readonly ShownRecord[];
  readonly committedIndex: LogIndex;
  /** Why the last poll for new entries has failed. */
  readonly problem: string | undefined;
  /** The index of the selected entry, or `undefined` while the screen follows the newest entries. */
  readonly selected: LogIndex | undefined;
  /** The text field in which the user is typing a log index to jump to, or `undefined` if it is closed. */
  readonly jump: TextField | undefined;
}

export const logScreen: Screen<LogState> = {
  name: "log",
  aliases: ["entries"],
  title: "Log",
  initial: { records: [], committedIndex: 0, problem: undefined, selected: undefined, jump: undefined },
  bindings: [
    {
      keys: ["up", "down", "k", "j", "pageup", "pagedown", "home"],
      does: "select an entry; the log stops moving",
      run: move,
    },
    { keys: ["enter"], does: "go to the key that the entry changes", hint: "key", run: enter },
    {
      keys: ["g"],
      does: "jump to an index",
      hint: "jump to index",
      run: (state) => ({ state: { ...state, jump: EMPTY_FIELD } }),
    },
    { keys: ["end", "G"], does: "follow the log again", hint: "follow", run: follow },
  ],
  opened: (state) => (state.selected === undefined ? { state, effects: [followEffect()] } : { state }),
  back: (state) => (state.jump === undefined && state.selected === undefined ? undefined : follow(state)),
  isTyping: ({ jump }) => jump !== undefined,
  typed: (state, press) => {
    const field = state.jump === undefined || /^\D$/.test(press) ? undefined : editField(state.jump, press);
    return { state: field === undefined ? state : { ...state, jump: field } };
  },
  lines: logLines,
};

/** Polls the commit index, and reads the newest entries whenever it has advanced. */
function followEffect(): Effect<LogState> {
  return {
    slot: "log",
    run: async ({ cluster, host, signal, options, apply }) => {
      let committed = 0;
      while (!signal.aborted) {
        try {
          const { committedIndex } = await cluster.client.cluster.getMetrics(options);
          if (committedIndex > committed) {
            const from = committedIndex - limits.logPageEntries + 1;
            const page = await readLogPage(cluster.client, { from, count: limits.logPageEntries }, options);
            committed = committedIndex;
            apply((state) => ({ state: takePage(state, page) }));
          }
        } catch (error) {
          if (!(error instanceof AspenError)) throw error;
          // The next poll that succeeds reads the page again, which clears the problem.
          committed = 0;
          apply((state) => ({ state: { ...state, problem: error.message } }));
        }
        await sleep(host.clock, limits.logPollMs, signal);
      }
    },
  };
}

function takePage(state: LogState, { records, committedIndex }: LogPage): LogState {
  return { ...state, records, committedIndex, problem: undefined };
}

/** Selects the log entry at `index`, and loads a page that has it in the middle. */
function openIndex(state: LogState, index: LogIndex): Step<LogState> {
  const selected = Math.max(1, Math.min(index, Math.max(state.committedIndex, 1)));
  const from = Math.max(1, selected - Math.floor(limits.logPageEntries / 2));
  const reading = callEffect<LogState, LogPage>(
    "log",
    ({ cluster, options }) => readLogPage(cluster.client, { from, count: limits.logPageEntries }, options),
    (present, page) => {
      const first = page.records[0]?.index ?? selected;
      const notice =
        first > selected ? { text: `the log starts at index ${first}`, tone: "warning" as const } : undefined;
      const next = { ...takePage(present, page), selected: Math.max(first, selected) };
      return notice === undefined ? { state: next } : { state: next, notice };
    },
  );
  return { state: { ...state, selected }, effects: [reading] };
}

function move(state: LogState, context: ScreenContext, press: string): Step<LogState> {
  const { records } = state;
  const last = records.at(-1)?.index;
  if (last === undefined || state.jump !== undefined) return { state };
  const page = listRowsOf(context) - 1;
  const steps: Readonly<Record<string, number>> = { up: -1, k: -1, down: 1, j: 1, pageup: -page, pagedown: page };
  const target = press === "home" ? 1 : (state.selected ?? last) + (steps[press] ?? 0);
  const selected = Math.max(1, Math.min(state.committedIndex, target));
  const isLoaded = selected >= (records[0]?.index ?? 1) && selected <= last;
  // An empty effect in the same slot cancels the polling, which would otherwise scroll the selected entry away.
  const stopped = { slot: "log", run: async () => {} };
  return isLoaded ? { state: { ...state, selected }, effects: [stopped] } : openIndex(state, selected);
}

function enter(state: LogState): Step<LogState> {
  const { jump, records, selected } = state;
  if (jump !== undefined) {
    const closed = { ...state, jump: undefined };
    return jump.text === "" ? { state: closed } : openIndex(closed, Number(jump.text));
  }
  const record = selected === undefined ? records.at(-1) : records.find(({ index }) => index === selected);
  const key = record?.kind === "command" ? keyOf(record.action) : undefined;
  if (key === undefined) return { state, notice: { text: "this entry changes no single key", tone: "warning" } };
  return { state, open: { screen: "keys", target: key } };
}

function follow(state: LogState): Step<LogState> {
  if (state.jump !== undefined) return { state: { ...state, jump: undefined } };
  return { state: { ...state, selected: undefined }, effects: [followEffect()] };
}

/** The first key that the command names. */
function keyOf(action: LogAction): string | undefined {
  if (!isWrite(action)) return undefined;
  const step = action.kind === "transaction" ? action.success.find((candidate) => "key" in candidate) : undefined;
  if (step !== undefined) return step.key;
  return keySetOfWrite(action.kind === "transaction" ? { ...action, failure: [] } : action).keys[0];
}

function logLines(state: LogState, context: ScreenContext): readonly Line[] {
  const { records, committedIndex, selected, jump, problem } = state;
  if (committedIndex === 0 && jump === undefined) return unreadLines({ ...context, problem });
  const rows = listRowsOf(context);
  const following = problem === undefined ? toned("good", "following") : toned("warning", `not read: ${problem}`);
  const mode = selected === undefined ? following : toned("warning", "stopped; Esc follows again");
  const head: Line =
    jump === undefined
      ? [toned("strong", `committed ${committedIndex}`), "  ", mode]
      : [toned("accent", "index: "), ...fieldLine(jump, context.columns)];
  if (records.length === 0 && jump === undefined) {
    return [
      head,
      [toned("faint", `none of the ${limits.logPageEntries} entries that were read is shown to this ticket`)],
    ];
  }
  const at = selected === undefined ? -1 : records.findIndex(({ index }) => index >= selected);
  const top =
    at < 0
      ? Math.max(0, records.length - rows)
      : Math.max(0, Math.min(records.length - rows, at - Math.floor(rows / 2)));
  return [
    head,
    ...records.slice(top, top + rows).map((record): Line => {
      const indent = " ".repeat(Math.max(0, String(committedIndex).length - String(record.index).length));
      const more = record.laterWriteCount === undefined ? "" : `  and ${record.laterWriteCount} more`;
      const line: Line = [indent, logEntryText(record, context.columns - more.length), more];
      return record.index === selected ? selectedLine(line) : line;
    }),
  ];
}
