/**
 * Composes a frame: a header with the state of the cluster, the tabs, the current screen or dialog, and a line of keys.
 */
import { formatDuration } from "@aspenjs/operator/internal";
import { limits } from "../limits.ts";
import { findingsOf, leadershipOf, type ClusterView } from "../state/cluster-view.ts";
import {
  contextOf,
  dialogSizeOf,
  screenNamed,
  tabRowsOf,
  tabsOf,
  type DashboardModel,
  type Screens,
} from "../state/dashboard-model.ts";
import { dialogLines } from "../state/dialog.ts";
import { fieldLine } from "../state/text-field.ts";
import { helpLines, keyLabel } from "./help.ts";
import { fitLine, paintLine, toned, wrapText, type Line, type Part, type Span } from "./line.ts";

const COLUMNS_MIN = 40;
const ROWS_MIN = 10;
/** The most rows that the footer may take. A long notice wraps, and covers the last rows of the screen. */
const FOOTER_ROWS_MAX = 4;
const CLUSTER_ID_SHOWN = 8;
const HELP_HINT = "? Help  ";
/**
 * In a terminal narrower than this, the header omits the hint about help, to leave room for the state of the cluster.
 */
const HELP_HINT_COLUMNS_MIN = 70;

/** Renders the whole dashboard as one string for each row of the terminal. */
export function frameText(model: DashboardModel, screens: Screens): readonly string[] {
  const { columns, rows, appearance } = model;
  if (columns < COLUMNS_MIN || rows < ROWS_MIN) {
    const text = `The terminal has ${columns}x${rows}, and needs ${COLUMNS_MIN}x${ROWS_MIN}.`;
    return [paintLine([text], columns, appearance)];
  }
  const above = [headerLine(model), ...tabLines(model, screens), ...bodyLines(model, screens)];
  const footer = footerLines(model, screens, above.length >= rows).slice(0, FOOTER_ROWS_MAX);
  const lines = [...Array.from({ length: rows - footer.length }, (_, at) => above[at] ?? []), ...footer];
  return lines.map((line) => paintLine(line, columns, appearance).trimEnd());
}

function headerLine(model: DashboardModel): Line {
  const { cluster, mayWrite, appearance, columns } = model;
  const mode: Span = mayWrite ? toned("warning", "WRITES ALLOWED (w)") : toned("good", "read-only (w)");
  const left: Line = [toned("strong", "aspen "), ...connectionParts(cluster, model.nowMs)];
  const help = columns < HELP_HINT_COLUMNS_MIN ? "" : HELP_HINT;
  const width = columns - mode.text.length - help.length - 1;
  return [...fitLine(left, width, appearance), " ", toned("faint", help), mode];
}

function connectionParts(cluster: ClusterView, nowMs: number): readonly Part[] {
  const { connection, clusterId = "", nodes } = cluster;
  const id = toned("faint", `${clusterId.slice(0, CLUSTER_ID_SHOWN)}  `);
  if (connection.kind === "noCluster") return [id, toned("warning", "the nodes belong to no cluster yet; press i")];
  if (connection.kind === "connecting") {
    const reason = connection.problem === undefined ? "" : `: ${connection.problem}`;
    return [id, toned("warning", `connecting${reason}`)];
  }
  const latestMs = Math.max(0, ...nodes.map(({ reading }) => reading?.atMs ?? 0));
  const leadership = leadershipOf(cluster, nowMs);
  if (latestMs > 0 && nowMs - latestMs > limits.freshMs) {
    return [id, toned("bad", `no node answers; what you see is ${formatDuration(nowMs - latestMs)} old`)];
  }
  const leader =
    leadership === undefined ? toned("bad", "no leader  ") : `leader ${leadership.leader}, term ${leadership.term}  `;
  return [id, leader, healthPart(cluster, nowMs)];
}

function healthPart(cluster: ClusterView, nowMs: number): Span {
  const faults = findingsOf(cluster, nowMs).filter(({ finding }) => finding.severity === "fault").length;
  if (cluster.nodes.every(({ reading, failure }) => reading === undefined && failure === undefined)) {
    return toned("faint", "");
  }
  if (faults === 0) return toned("good", "healthy");
  return toned("bad", faults === 1 ? "1 fault" : `${faults} faults`);
}

function tabLines(model: DashboardModel, screens: Screens): readonly Line[] {
  const shown = screenNamed(screens, model.screen)?.partOf ?? model.screen;
  const selected = model.tabs[tabsOf(screens).findIndex(({ name }) => name === shown)];
  const isRoomy = model.tabs.join("  ").length + 2 <= model.columns;
  return tabRowsOf(model, selected).map((row) =>
    row.split(/ (?=\S )/).flatMap((label): readonly Part[] => {
      const text = isRoomy ? ` ${label} ` : label;
      return [label === selected ? { text, isSelected: true } : toned("faint", text), isRoomy ? "" : " "];
    }),
  );
}

function bodyLines(model: DashboardModel, screens: Screens): readonly Line[] {
  const { layer } = model;
  const context = contextOf(model);
  const screen = screenNamed(screens, model.screen);
  if (layer.kind === "dialog") {
    return [[], ...dialogLines(layer.open, dialogSizeOf(model)).map((line) => ["  ", ...line])];
  }
  if (screen === undefined) return [];
  if (layer.kind === "help") return helpLines(screen, model.columns).slice(layer.top);
  return screen.lines(model.states[screen.name], context);
}

function footerLines(model: DashboardModel, screens: Screens, hasMore: boolean): readonly Line[] {
  const { layer, notice, columns } = model;
  if (layer.kind === "command") return [[":", ...fieldLine(layer.field, columns - 1)]];
  if (notice !== undefined) return wrapText(notice.text, columns).map((line) => [toned(notice.tone, line)]);
  if (layer.kind === "help") {
    return [[toned("accent", hasMore ? "Down shows more  " : ""), toned("faint", "Esc closes the help")]];
  }
  if (layer.kind === "dialog") return [[]];
  const bindings = screenNamed(screens, model.screen)?.bindings ?? [];
  const hints = bindings.flatMap(({ keys, hint }): readonly Part[] =>
    hint === undefined ? [] : [toned("accent", keyLabel(keys[0] ?? "")), toned("faint", ` ${hint}  `)],
  );
  return [hints];
}
