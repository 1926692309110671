/** The logs of the nodes, where this machine has them: filtered by level, node and text. */
import { sleep } from "@aspenjs/runtime/internal";
import {
  clusterIdIn,
  LOG_LEVELS,
  readNodeLogs,
  type LogLevelName,
  type LogOffsets,
  type NodeEvent,
} from "../cluster/node-logs.ts";
import { limits } from "../limits.ts";
import { LIST_START, moveInList, selectRow, type ListPosition } from "../state/list-position.ts";
import { editField, EMPTY_FIELD, fieldLine, pasteText, type TextField } from "../state/text-field.ts";
import { selectedLine, toned, wrapText, type Line, type Tone } from "../view/line.ts";
import { listRowsOf, type Effect, type Screen, type ScreenContext, type Step } from "./screen.ts";

export interface EventsState {
  /** The log lines of all nodes, oldest first, or `undefined` before the first read. */
  readonly events: readonly NodeEvent[] | undefined;
  /** Why there are no logs to read. */
  readonly problem: string | undefined;
  readonly offsets: LogOffsets;
  readonly levelMin: LogLevelName;
  readonly nodeId: number | undefined;
  /**
   * Whether lines about opened and closed connections are shown. They are hidden at first, because every command of a
   * user causes some, which would bury elections and membership changes.
   */
  readonly showsConnections: boolean;
  readonly text: TextField;
  readonly isTyping: boolean;
  /** The selected line, or `undefined` while the screen follows the newest events. */
  readonly position: ListPosition | undefined;
  /** Whether the details of the selected event fill the screen. */
  readonly isOpen: boolean;
}

const LEVEL_TONES: Readonly<Record<LogLevelName, Tone | undefined>> = {
  debug: "faint",
  info: undefined,
  warn: "warning",
  error: "bad",
};
const ELSEWHERE =
  'The logs of these nodes are not on this machine. "aspen up" keeps those of its nodes in its directory; on other ' +
  "machines, look at the output of aspen-node, for example with journalctl -u aspen-node.";

export const eventsScreen: Screen<EventsState> = {
  name: "events",
  aliases: ["logs"],
  title: "Events",
  initial: {
    events: undefined,
    problem: undefined,
    offsets: {},
    levelMin: "info",
    nodeId: undefined,
    showsConnections: false,
    text: EMPTY_FIELD,
    isTyping: false,
    position: undefined,
    isOpen: false,
  },
  bindings: [
    {
      keys: ["up", "down", "k", "j", "pageup", "pagedown", "home"],
      does: "select an event; the list stops moving",
      run: move,
    },
    {
      keys: ["enter"],
      does: "show all fields of the event",
      hint: "details",
      run: (state) => ({
        state: state.isTyping ? { ...state, isTyping: false } : { ...state, isOpen: state.position !== undefined },
      }),
    },
    {
      keys: ["l"],
      does: "show events from this level on: debug, info, warn, error",
      hint: "level",
      run: (state) => {
        const levelMin = LOG_LEVELS[(LOG_LEVELS.indexOf(state.levelMin) + 1) % LOG_LEVELS.length] ?? "info";
        return { state: { ...state, levelMin, position: undefined } };
      },
    },
    { keys: ["n"], does: "show one node, the next one, or all", hint: "node", run: nextNode },
    {
      keys: ["c"],
      does: "show or hide the connections that open and close",
      hint: "connections",
      run: (state) => ({ state: { ...state, showsConnections: !state.showsConnections, position: undefined } }),
    },
    {
      keys: ["/"],
      does: "show events that contain a text",
      hint: "text",
      run: (state) => ({ state: { ...state, isTyping: true } }),
    },
    { keys: ["end", "G"], does: "close the event, clear the text, follow again", hint: "follow", run: escape },
  ],
  opened: (state, _context, target) => {
    const nodeId = /^node:(\d+)$/.exec(target ?? "")?.[1];
    const next = nodeId === undefined ? state : { ...state, nodeId: Number(nodeId), position: undefined };
    return { state: next, effects: [followEffect(state.offsets)] };
  },
  back: (state) => {
    const { isOpen, isTyping, text, position } = state;
    return isOpen || isTyping || text.text !== "" || position !== undefined ? escape(state) : undefined;
  },
  isTyping: ({ isTyping }) => isTyping,
  typed: (state, press) => {
    const text = state.isTyping ? editField(state.text, press) : undefined;
    return { state: text === undefined ? state : { ...state, text, position: undefined } };
  },
  pasted: (state, text) => ({ state: { ...state, text: pasteText(state.text, text), position: undefined } }),
  lines: eventLines,
};

function followEffect(known: LogOffsets): Effect<EventsState> {
  return {
    slot: "logs",
    run: async ({ cluster, host, signal, apply }) => {
      const directory = host.upDirectory;
      const isOwn = directory !== undefined && (await clusterIdIn(directory)) === cluster.client.clusterId;
      if (!isOwn) return apply((state) => ({ state: { ...state, problem: ELSEWHERE } }));
      let offsets = known;
      while (!signal.aborted) {
        const reading = await readNodeLogs(directory, offsets);
        ({ offsets } = reading);
        apply((state) => ({ state: withEvents(state, reading.events, reading.offsets) }));
        await sleep(host.clock, limits.eventPollMs, signal);
      }
    },
  };
}

function withEvents(state: EventsState, arrived: readonly NodeEvent[], offsets: LogOffsets): EventsState {
  if (arrived.length === 0 && state.events !== undefined) return state;
  const all = [...(state.events ?? []), ...arrived];
  // Events about connections are limited separately, so that they never push another event out of the list.
  const dropped = new Set([
    ...all.filter(isConnection).slice(0, -limits.eventsMax),
    ...all.filter((event) => !isConnection(event)).slice(0, -limits.eventsMax),
  ]);
  const events = all.filter((event) => !dropped.has(event));
  return { ...state, events, offsets, problem: undefined };
}

function isConnection({ level, message }: NodeEvent): boolean {
  return level === "info" && (message === "connected" || message === "session ended");
}

function shownEvents({ events = [], levelMin, nodeId, text, showsConnections }: EventsState): readonly NodeEvent[] {
  const lowest = LOG_LEVELS.indexOf(levelMin);
  const wanted = text.text.toLowerCase();
  return events.filter(
    (event) =>
      LOG_LEVELS.indexOf(event.level) >= lowest &&
      (nodeId === undefined || event.nodeId === nodeId) &&
      (showsConnections || wanted !== "" || !isConnection(event)) &&
      (wanted === "" || `${event.message} ${event.fields}`.toLowerCase().includes(wanted)),
  );
}

function move(state: EventsState, context: ScreenContext, press: string): Step<EventsState> {
  const extent = { count: shownEvents(state).length, rows: listRowsOf(context) };
  const position = state.position ?? selectRow(LIST_START, extent.count - 1, extent);
  return { state: { ...state, position: moveInList(position, press, extent) ?? position } };
}

function nextNode(state: EventsState, { cluster }: ScreenContext): Step<EventsState> {
  const nodeIds = cluster.nodes.map(({ member }) => member.nodeId);
  const next = state.nodeId === undefined ? nodeIds[0] : nodeIds[nodeIds.indexOf(state.nodeId) + 1];
  return { state: { ...state, nodeId: next, position: undefined } };
}

function escape(state: EventsState): Step<EventsState> {
  if (state.isOpen) return { state: { ...state, isOpen: false } };
  if (state.isTyping || state.text.text !== "") {
    return { state: { ...state, isTyping: false, text: EMPTY_FIELD, position: undefined } };
  }
  return { state: { ...state, position: undefined } };
}

function eventLines(state: EventsState, context: ScreenContext): readonly Line[] {
  const { columns } = context;
  if (state.problem !== undefined) return wrapText(state.problem, columns).map((line): Line => [line]);
  if (state.events === undefined) return [[toned("faint", "reading")]];
  const events = shownEvents(state);
  const rows = listRowsOf(context);
  const { position } = state;
  const selected = position === undefined ? undefined : events[position.selected];
  if (state.isOpen && selected !== undefined) return detailLines(selected, columns);
  const top = position?.top ?? Math.max(0, events.length - rows);
  return [
    filterLine(state, columns),
    ...events.slice(top, top + rows).map((event, at): Line => {
      const line = eventLine(event);
      return top + at === position?.selected ? selectedLine(line) : line;
    }),
  ];
}

function filterLine(state: EventsState, columns: number): Line {
  const { levelMin, nodeId, text, isTyping, position, showsConnections } = state;
  const node = nodeId === undefined ? "all nodes" : `node ${nodeId}`;
  const filter: Line = isTyping ? fieldLine(text, columns) : [text.text === "" ? "" : text.text];
  const mode = position === undefined ? toned("good", "following") : toned("warning", "stopped; Esc follows again");
  return [
    toned("strong", `${node}, ${levelMin} and above`),
    toned("faint", showsConnections || text.text !== "" ? "" : ", without connections"),
    "  ",
    ...(isTyping || text.text !== "" ? [toned("accent", "/")] : []),
    ...filter,
    "  ",
    mode,
  ];
}

function eventLine({ nodeId, wallMs, level, message, fields }: NodeEvent): Line {
  const time = wallMs === undefined ? "        " : new Date(wallMs).toISOString().slice(11, 19);
  const tone = LEVEL_TONES[level];
  return [
    toned("faint", `${time} `),
    `${nodeId} `,
    { text: level.padEnd(5), ...(tone === undefined ? {} : { tone }) },
    ` ${message}  `,
    toned("faint", fields),
  ];
}

function detailLines(event: NodeEvent, columns: number): readonly Line[] {
  const time = event.wallMs === undefined ? "" : new Date(event.wallMs).toISOString();
  return [
    [toned("strong", `node ${event.nodeId}, ${event.level}`), `  ${time}`],
    [],
    ...wrapText(event.message, columns).map((line): Line => [line]),
    [],
    ...event.fields
      .split(/ (?=\w+=)/)
      .flatMap((field) => wrapText(field, columns).map((line): Line => [toned("faint", line)])),
  ];
}
