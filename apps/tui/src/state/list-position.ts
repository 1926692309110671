/** The selected row of a list, and the part of the list that is shown. */
import type { KeyPress } from "./key-press.ts";

export interface ListPosition {
  readonly selected: number;
  /** The first row that is shown. */
  readonly top: number;
}

export interface ListExtent {
  readonly count: number;
  /** How many rows of the list fit on the screen. */
  readonly rows: number;
}

export const LIST_START: ListPosition = { selected: 0, top: 0 };

export const MOVES: readonly KeyPress[] = ["up", "down", "k", "j", "pageup", "pagedown", "home", "end", "g", "G"];

/** Returns `undefined` for keys that do not move in a list. */
export function moveInList(position: ListPosition, press: KeyPress, extent: ListExtent): ListPosition | undefined {
  const { selected } = position;
  switch (press) {
    case "up":
    case "k":
      return selectRow(position, selected - 1, extent);
    case "down":
    case "j":
      return selectRow(position, selected + 1, extent);
    case "pageup":
    case "ctrl-b":
      return selectRow(position, selected - extent.rows, extent);
    case "pagedown":
    case "ctrl-f":
      return selectRow(position, selected + extent.rows, extent);
    case "home":
    case "g":
      return selectRow(position, 0, extent);
    case "end":
    case "G":
      return selectRow(position, extent.count - 1, extent);
    default:
      return undefined;
  }
}

/** Selects the row, or the nearest one that exists, and scrolls no more than needed. */
export function selectRow({ top }: ListPosition, row: number, { count, rows }: ListExtent): ListPosition {
  const selected = Math.max(0, Math.min(count - 1, row));
  const lowest = Math.max(0, selected - rows + 1);
  const highest = Math.min(selected, Math.max(0, count - rows));
  return { selected, top: Math.max(lowest, Math.min(highest, top)) };
}
