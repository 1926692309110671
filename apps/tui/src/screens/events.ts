/**
 * The logs of the nodes where this machine has them, and otherwise the events that the nodes report. Both are filtered by
 * level, node and text.
 */
import { formatCount } from "@aspenjs/operator/internal";
import { sleep } from "@aspenjs/runtime/internal";
import {
  clusterIdIn,
  LOG_LEVELS,
  readNodeLogs,
  type LogLevelName,
  type LogOffsets,
  type NodeEvent,
} from "../cluster/node-logs.ts";
import { reportedEvents } from "../cluster/reported-events.ts";
import { limits } from "../limits.ts";
import { labelOf } from "../state/cluster-view.ts";
import { LIST_START, moveInList, selectRow, type ListPosition } from "../state/list-position.ts";
import { editField, EMPTY_FIELD, fieldLine, pasteText, type TextField } from "../state/text-field.ts";
import { selectedLine, toned, wrapText, type Line, type Tone } from "../view/line.ts";
import { listRowsOf, type Effect, type Screen, type ScreenContext, type Step } from "./screen.ts";
import { textLines, unreadLines } from "./unread.ts";

export interface EventsState {
  /** The log lines of all nodes, oldest first, or `undefined` before the first read. */
  readonly events: readonly NodeEvent[] | undefined;
  /** Whether the events are those that the nodes report, because their logs cannot be read from here. */
  readonly isReported: boolean;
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
  "Only starts and changes of leader are shown. The whole log of a node is the output of its process: see journalctl " +
  "-u aspen-node, or kubectl logs.";

export const eventsScreen: Screen<EventsState> = {
  name: "events",
  aliases: ["logs"],
  title: "Events",
  initial: {
    events: undefined,
    isReported: false,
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
      if (!isOwn) {
        const wallOffsetMs = host.clock.wallMs() - host.clock.nowMs();
        while (!signal.aborted) {
          apply((state, context) => {
            const events = reportedEvents(context.cluster, wallOffsetMs);
            return { state: { ...state, events: events.length === 0 ? undefined : events, isReported: true } };
          });
          await sleep(host.clock, limits.eventPollMs, signal);
        }
        return;
      }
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
  return { ...state, events, offsets, isReported: false };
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
  const extent = { count: shownEvents(state).length, rows: eventRowsOf(state, context) };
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

function noteLines({ isReported }: EventsState, context: ScreenContext): readonly Line[] {
  return isReported ? textLines(ELSEWHERE, "faint", context) : [];
}

function eventRowsOf(state: EventsState, context: ScreenContext): number {
  return Math.max(1, listRowsOf(context) - noteLines(state, context).length);
}

function eventLines(state: EventsState, context: ScreenContext): readonly Line[] {
  if (state.events === undefined) return [...noteLines(state, context), ...unreadLines(context)];
  const events = shownEvents(state);
  const rows = eventRowsOf(state, context);
  const { position } = state;
  const selected = position === undefined ? undefined : events[position.selected];
  if (state.isOpen && selected !== undefined) return detailLines(selected, context);
  const top = position?.top ?? Math.max(0, events.length - rows);
  return [
    ...noteLines(state, context),
    filterLine(state, context),
    ...(events.length > 0
      ? []
      : [[toned("faint", `nothing matches among the last ${formatCount(state.events.length)} events`)]]),
    ...events.slice(top, top + rows).map((event, at): Line => {
      // The nodes whose logs are read all run on this machine, so their ids are enough.
      const line = eventLine(event, state.isReported ? labelOf(context.cluster, event.nodeId) : String(event.nodeId));
      return top + at === position?.selected ? selectedLine(line) : line;
    }),
  ];
}

function filterLine(state: EventsState, { columns, cluster }: ScreenContext): Line {
  const { levelMin, nodeId, text, isTyping, position, showsConnections } = state;
  const node = nodeId === undefined ? "all nodes" : `node ${labelOf(cluster, nodeId)}`;
  const filter: Line = isTyping ? fieldLine(text, columns) : [text.text === "" ? "" : text.text];
  const mode = position === undefined ? toned("good", "following") : toned("warning", "stopped; Esc follows again");
  return [
    toned("strong", `${node}, ${levelMin} and above`),
    toned("faint", showsConnections || state.isReported || text.text !== "" ? "" : ", without connections"),
    "  ",
    ...(isTyping || text.text !== "" ? [toned("accent", "/")] : []),
    ...filter,
    "  ",
    mode,
  ];
}

function eventLine({ wallMs, level, message, fields }: NodeEvent, node: string): Line {
  const time = wallMs === undefined ? "        " : new Date(wallMs).toISOString().slice(11, 19);
  const tone = LEVEL_TONES[level];
  return [
    toned("faint", `${time} `),
    `${node} `,
    { text: level.padEnd(5), ...(tone === undefined ? {} : { tone }) },
    ` ${message}  `,
    toned("faint", fields),
  ];
}

function detailLines(event: NodeEvent, { columns, cluster }: ScreenContext): readonly Line[] {
  const time = event.wallMs === undefined ? "" : new Date(event.wallMs).toISOString();
  return [
    [toned("strong", `node ${labelOf(cluster, event.nodeId)}, ${event.level}`), `  ${time}`],
    [],
    ...wrapText(event.message, columns).map((line): Line => [line]),
    [],
    ...event.fields
      .split(/ (?=\w+=)/)
      .flatMap((field) => wrapText(field, columns).map((line): Line => [toned("faint", line)])),
  ];
}
