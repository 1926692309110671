/**
 * Composes a frame: a header with the state of the cluster, the tabs, the current screen or dialog, and a line of keys.
 */
import { refusedLines } from "../screens/unread.ts";
import {
  contextOf,
  dialogSizeOf,
  screenNamed,
  showsPrefixes,
  tabRowsOf,
  tabsOf,
  type DashboardModel,
  type Screens,
} from "../state/dashboard-model.ts";
import { dialogLines } from "../state/dialog.ts";
import { fieldLine } from "../state/text-field.ts";
import { headerLine } from "./header.ts";
import { helpLines, keyLabel } from "./help.ts";
import { paintLine, toned, wrapText, type Line, type Part } from "./line.ts";

const COLUMNS_MIN = 40;
const ROWS_MIN = 10;
/** The most rows that the footer may take. A long notice wraps, and covers the last rows of the screen. */
const FOOTER_ROWS_MAX = 4;

/** Renders the whole dashboard as one string for each row of the terminal. */
export function frameText(model: DashboardModel, screens: Screens): readonly string[] {
  const { columns, rows, appearance } = model;
  if (columns < COLUMNS_MIN || rows < ROWS_MIN) {
    const text = `The terminal has ${columns}x${rows}, and needs ${COLUMNS_MIN}x${ROWS_MIN}.`;
    return [paintLine([text], columns, appearance)];
  }
  const above = [headerLine(model), ...tabLines(model, screens), ...prefixLines(model), ...bodyLines(model, screens)];
  const footer = footerLines(model, screens, above.length >= rows).slice(0, FOOTER_ROWS_MAX);
  const lines = [...Array.from({ length: rows - footer.length }, (_, at) => above[at] ?? []), ...footer];
  return lines.map((line) => paintLine(line, columns, appearance).trimEnd());
}

function prefixLines(model: DashboardModel): readonly Line[] {
  if (!showsPrefixes(model)) return [];
  return [
    [toned("warning", `The ticket shows only the keys and data of ${model.cluster.ticket.keyPrefixes.join(" ")}`)],
  ];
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
  const { connection } = model.cluster;
  if (connection.kind === "refused") return refusedLines(connection.problem, context);
  return screen.lines(model.states[screen.name], context);
}

function footerLines(model: DashboardModel, screens: Screens, hasMore: boolean): readonly Line[] {
  const { layer, notice, columns } = model;
  if (layer.kind === "command") return [[":", ...fieldLine(layer.field, columns - 1)]];
  if (notice !== undefined) return wrapText(notice.text, columns).map((line) => [toned(notice.tone, line)]);
  if (layer.kind === "help") {
    return [[toned("accent", hasMore ? "Down shows more  " : ""), toned("faint", "Esc closes the help")]];
  }
  if (layer.kind === "dialog" || model.cluster.connection.kind === "refused") return [[]];
  const bindings = screenNamed(screens, model.screen)?.bindings ?? [];
  const hints = bindings.flatMap(({ keys, hint }): readonly Part[] =>
    hint === undefined ? [] : [toned("accent", keyLabel(keys[0] ?? "")), toned("faint", ` ${hint}  `)],
  );
  return [hints];
}
