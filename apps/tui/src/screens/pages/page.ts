/** A page is a table or a text that reads itself. Its rows lead to further pages, and Esc leads back. */
import type { Resources } from "../../cluster/resources.ts";
import type { Dialog } from "../../state/dialog.ts";
import type { Line, Part } from "../../view/line.ts";
import type { TableColumn } from "../../view/table.ts";

export type PageAction = "open" | "workers" | "schedules" | "next" | "previous";
export type DialogAction = "delete" | "retry" | "retryAll" | "retrySome" | "pause" | "clear";

/** What the keys of a screen do with a row. */
export type RowActions = { readonly [Name in PageAction]?: (() => Page) | undefined } & {
  readonly [Name in DialogAction]?: (() => Dialog) | undefined;
};

export interface Row extends RowActions {
  /** The selection stays on this row when others come and go. */
  readonly id: string;
  /** What the filter searches. */
  readonly text: string;
  /** `undefined`: the row has only its text so far, and the page is read again when it comes into view. */
  readonly cells: readonly Part[] | undefined;
}

export interface TableContent {
  readonly kind: "table";
  /** Lines above the table. */
  readonly head?: readonly Line[];
  readonly columns: readonly TableColumn[];
  readonly rows: readonly Row[];
  /** Shown when there are no rows. */
  readonly empty: string;
  /** For keys that the selected row does not take. */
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
  /** `false`: only rows without cells are wanted. */
  readonly isRefresh: boolean;
  /** Those of the rows that would be on the screen. */
  readonly shownOf: (rows: readonly Row[]) => readonly Row[];
}

export interface Page {
  readonly title: string;
  /** It never changes, so it is read once. */
  readonly isFixed?: boolean;
  /** @throws AspenError, which is shown above what was read before */
  read(request: PageRequest): Promise<Content>;
}

/** A page with a value that is known already. */
export function valuePage(title: string, value: string | Uint8Array): Page {
  const bytes = typeof value === "string" ? new TextEncoder().encode(value) : value;
  return { title, isFixed: true, read: () => Promise.resolve({ kind: "value", value: bytes }) };
}
