/**
 * A screen that is a stack of pages.
 *
 * UP1  Only the page on top is read, one reading at a time. After a slow reading, the next one comes later.
 */
import { AspenError } from "@aspenjs/runtime";
import { limits } from "../../limits.ts";
import { LIST_START, moveInList, MOVES } from "../../state/list-position.ts";
import { editField, EMPTY_FIELD, fieldWith, pasteText, type TextField } from "../../state/text-field.ts";
import { problemText } from "../../state/ticket-scope.ts";
import type { Effect, KeyBinding, Screen, ScreenContext, Step } from "../screen.ts";
import {
  extentOf,
  matchingRows,
  needsSearch,
  openPage,
  pageLines,
  positionAmong,
  selectedRowOf,
  shownRowsOf,
  type OpenPage,
} from "./page-view.ts";
import type { Content, DialogAction, Page, PageAction, RowActions } from "./page.ts";

/** The stack of open pages. The last one is on the screen. */
export type Pages = readonly OpenPage[];

export interface PagesScreenOptions extends Pick<Screen<Pages>, "name" | "aliases" | "title" | "partOf"> {
  /** Returns the first page and its filter. `target` is the text that follows the screen's name in the command bar. */
  readonly start: (target: string) => { readonly page: Page; readonly filter?: string };
  /** What Enter does, for the help. */
  readonly opens: string;
  readonly bindings?: readonly KeyBinding<Pages>[];
}

export function pagesScreen({ start, opens, bindings = [], ...names }: PagesScreenOptions): Screen<Pages> {
  const open = pageBinding("open", { keys: ["enter"], does: opens, hint: "open" });
  return {
    ...names,
    initial: [],
    bindings: [
      { keys: MOVES, does: "select a row, or scroll", run: move },
      {
        ...open,
        run: (pages, context, press) =>
          pages.at(-1)?.isTyping === true
            ? { state: withTop(pages, { isTyping: false }) }
            : open.run(pages, context, press),
      },
      {
        keys: ["/"],
        does: "show the rows that contain a text",
        hint: "filter",
        run: (pages) => ({ state: withTop(pages, { isTyping: pages.at(-1)?.content?.kind === "table" }) }),
      },
      ...bindings,
      { keys: ["ctrl-r"], does: "read again now", run: (pages, context) => read(pages, context, true) },
    ],
    opened: (pages, context, target) => {
      if (target === undefined && pages.length > 0) return read(pages, context, true);
      const { page, filter = "" } = start(target ?? "");
      return read([openPage(page, fieldWith(filter))], context, true);
    },
    ticked: (pages, context) => {
      const top = pages.at(-1);
      const isDue = top !== undefined && !top.isReading && context.nowMs >= top.refreshAtMs;
      return isDue ? read(pages, context, true) : { state: pages };
    },
    back: (pages, context) => {
      const top = pages.at(-1);
      if (top === undefined) return undefined;
      if (top.isTyping || top.filter.text !== "") {
        return withFilter(withTop(pages, { isTyping: false }), EMPTY_FIELD, context);
      }
      return pages.length > 1 ? read(pages.slice(0, -1), context, true) : undefined;
    },
    isTyping: (pages) => pages.at(-1)?.isTyping === true,
    typed: (pages, press, context) => {
      const top = pages.at(-1);
      const filter = top?.isTyping === true ? editField(top.filter, press) : undefined;
      return filter === undefined ? { state: pages } : withFilter(pages, filter, context);
    },
    pasted: (pages, text, context) => withFilter(pages, pasteText(pages.at(-1)?.filter ?? EMPTY_FIELD, text), context),
    lines: (pages, context) => {
      const top = pages.at(-1);
      return top === undefined ? [] : pageLines(top, context);
    },
  };
}

type Label = Pick<KeyBinding<Pages>, "keys" | "does" | "hint">;

/** Binds a key that opens a page of the selected row. `next` and `previous` replace the current page instead. */
export function pageBinding(name: PageAction, label: Label): KeyBinding<Pages> {
  return {
    ...label,
    run: (pages, context) => {
      const page = actionOf(pages, name)?.();
      const below = name === "next" || name === "previous" ? pages.slice(0, -1) : pages;
      return page === undefined ? { state: pages } : read([...below, openPage(page)], context, true);
    },
  };
}

/**
 * Binds a key that opens a dialog to change the selected row.
 * @param otherwise the notice that is shown if the selected row has no such action
 */
export function rowBinding(name: DialogAction, label: Label, otherwise: string): KeyBinding<Pages> {
  return {
    ...label,
    isWrite: true,
    run: (pages) => {
      const dialog = actionOf(pages, name)?.();
      return {
        state: pages,
        ...(dialog === undefined ? { notice: { text: otherwise, tone: "warning" } } : { dialog }),
      };
    },
  };
}

function actionOf<Name extends keyof RowActions>(pages: Pages, name: Name): RowActions[Name] | undefined {
  const top = pages.at(-1);
  if (top?.content === undefined) return undefined;
  const row: RowActions | undefined = selectedRowOf(top);
  return row?.[name] ?? top.content.actions?.[name];
}

function withTop(pages: Pages, change: Partial<OpenPage>): Pages {
  return pages.map((open, at) => (at === pages.length - 1 ? { ...open, ...change } : open));
}

function move(pages: Pages, context: ScreenContext, press: string): Step<Pages> {
  const top = pages.at(-1);
  const position = top && moveInList(top.position, press, extentOf(top, context));
  return position === undefined ? { state: pages } : settle(withTop(pages, { position }), context);
}

function withFilter(pages: Pages, filter: TextField, context: ScreenContext): Step<Pages> {
  const top = pages.at(-1);
  if (top === undefined) return { state: pages };
  // When the filter is cleared, the row that the user has found with it stays selected.
  const position = filter.text === "" ? positionAmong(top, matchingRows({ ...top, filter }), context) : LIST_START;
  const next = withTop(pages, { filter, position });
  // A running read is for the previous filter, and its result would be of no use.
  const isOutdated = filter.text !== top.filter.text && (top.isReading || needsSearch({ ...top, filter }));
  return isOutdated && top.content?.kind === "table" && top.content.search !== undefined
    ? read(withTop(next, { problem: undefined }), context, true)
    : settle(next, context);
}

/** Reads the page again if rows whose cells are not loaded have scrolled into view. */
function settle(pages: Pages, context: ScreenContext): Step<Pages> {
  const top = pages.at(-1);
  if (top === undefined || top.isReading || top.problem !== undefined) return { state: pages };
  const isMissing = shownRowsOf(top, context).some(({ cells }) => cells === undefined);
  return isMissing ? read(pages, context, false) : { state: pages };
}

function read(pages: Pages, context: ScreenContext, isRefresh: boolean): Step<Pages> {
  const top = pages.at(-1);
  if (top === undefined) return { state: pages };
  const effect: Effect<Pages> = {
    slot: "page",
    run: async ({ apply, ...resources }) => {
      const startMs = resources.host.clock.nowMs();
      let outcome: Content | string;
      try {
        outcome = await top.page.read({
          ...resources,
          isRefresh,
          filter: top.filter.text,
          report: (searched) => apply((current) => ({ state: withTop(current, { searched }) })),
          shownOf: (rows) => shownRowsOf(top, context, rows),
        });
      } catch (error) {
        if (!(error instanceof AspenError)) throw error;
        outcome = problemText(error, resources.cluster.ticket);
      }
      apply((current, now) => take(current, { outcome, startMs, isRefresh }, now));
    },
  };
  return { state: withTop(pages, { isReading: true, searched: 0 }), effects: [effect] };
}

interface Reading {
  /** The content that was read, or the error message if the read has failed. */
  readonly outcome: Content | string;
  readonly startMs: number;
  readonly isRefresh: boolean;
}

/** Stores the result of a read in the top page, and schedules the next read: the slower this one, the later (UP1). */
function take(pages: Pages, { outcome, startMs, isRefresh }: Reading, context: ScreenContext): Step<Pages> {
  const top = pages.at(-1);
  if (top === undefined) return { state: pages };
  const { nowMs } = context;
  const pauseMs = Math.min(limits.refreshPauseMsMax, (nowMs - startMs) * limits.refreshPauseFactor);
  const refreshAtMs = Math.max(nowMs + pauseMs, isRefresh ? 0 : top.refreshAtMs);
  if (typeof outcome === "string") {
    return { state: withTop(pages, { isReading: false, problem: outcome, refreshAtMs }) };
  }
  const position =
    outcome.kind === "table" ? positionAmong(top, matchingRows(top, outcome.rows), context) : top.position;
  const change = {
    content: outcome,
    problem: undefined,
    isReading: false,
    position,
    readAtMs: isRefresh ? nowMs : top.readAtMs,
    refreshAtMs: top.page.isFixed === true ? Number.POSITIVE_INFINITY : refreshAtMs,
  };
  return settle(withTop(pages, change), context);
}
