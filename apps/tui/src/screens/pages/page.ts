/**
 * A page is a table or a value, with the function that loads it. Enter on a row opens another page, and Esc leads back.
 */
import type { Resources } from "../../cluster/resources.ts";
import type { Dialog } from "../../state/dialog.ts";
import type { Line, Part } from "../../view/line.ts";
import type { TableColumn } from "../../view/table.ts";

export type PageAction = "open" | "workers" | "schedules" | "next" | "previous";
export type DialogAction = "delete" | "retry" | "retryAll" | "retrySome" | "pause" | "clear";

/** The pages and dialogs that key presses can open for a row, by the name of the action. */
export type RowActions = { readonly [Name in PageAction]?: (() => Page) | undefined } & {
  readonly [Name in DialogAction]?: (() => Dialog) | undefined;
};

export interface Row extends RowActions {
  /** Identifies the row, so that the selection stays on it when other rows appear or disappear. */
  readonly id: string;
  /** The text that the filter searches. */
  readonly text: string;
  /** The cells, or `undefined` if they are not loaded yet. The page is read again when such a row scrolls into view. */
  readonly cells: readonly Part[] | undefined;
}

/** The id of the row that opens the next page of a list. */
export const NEXT_PAGE_ID = "";

export function matches({ text }: Row, filter: string): boolean {
  return text.toLowerCase().includes(filter.toLowerCase());
}

/** How much of a long list was read, and for which filter. */
export interface RowSearch {
  readonly filter: string;
  readonly searched: number;
  /** Whether the whole list was read. */
  readonly isComplete: boolean;
}

export interface TableContent {
  readonly kind: "table";
  /** Lines above the table. */
  readonly head?: readonly Line[];
  readonly columns: readonly TableColumn[];
  readonly rows: readonly Row[];
  /** Set for a list that is read in pages. The page is then read again when its filter changes. */
  readonly search?: RowSearch;
  /** Shown when there are no rows. */
  readonly empty: string;
  /** The actions of the page as a whole. A key press uses one if the selected row has no action of that name. */
  readonly actions?: RowActions;
}

export interface ValueContent {
  readonly kind: "value";
  readonly head?: readonly Line[];
  readonly value: Uint8Array;
  readonly actions?: RowActions;
}

export type Content = TableContent | ValueContent;

export interface PageRequest extends Resources {
  /** Whether to read everything again. If `false`, only the visible rows that have no cells yet need to be loaded. */
  readonly isRefresh: boolean;
  readonly filter: string;
  /** Shows how many rows a filter has searched so far. */
  readonly report: (searched: number) => void;
  /** Returns those of the given rows that would be visible with the current filter and scroll position. */
  readonly shownOf: (rows: readonly Row[]) => readonly Row[];
}

export interface Page {
  readonly title: string;
  /** Whether the content never changes, so that the page is not refreshed periodically. */
  readonly isFixed?: boolean;
  /**
   * Loads the content of the page.
   * @throws AspenError whose message is shown above the content that was loaded before
   */
  read(request: PageRequest): Promise<Content>;
}

/** A page with a value that is known already. */
export function valuePage(title: string, value: string | Uint8Array): Page {
  const bytes = typeof value === "string" ? new TextEncoder().encode(value) : value;
  return { title, isFixed: true, read: () => Promise.resolve({ kind: "value", value: bytes }) };
}
