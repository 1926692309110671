import { formatBytes, formatCount, formatDuration, ratePerSecond } from "@aspenjs/operator/internal";
import type { Host } from "../terminal/host.ts";
import { StatusLine } from "./status-line.ts";

export interface Transferred {
  readonly pairs: number;
  /** How many bytes of the source have been processed. It is needed only if the total size is known. */
  readonly bytes?: number;
}

export interface TransferState extends Transferred {
  /** `undefined` when the size of the source is unknown. */
  readonly bytesTotal: number | undefined;
  readonly elapsedMs: number;
}

const BAR_WIDTH_MAX = 30;
const BAR_WIDTH_MIN = 8;

/** Shows the progress of an import, an export or a deletion, measured from now on. */
export function showTransfer(host: Host, transferred: () => Transferred, bytesTotal?: number): StatusLine {
  const startedAtMs = host.nowMs();
  return new StatusLine(host, (columns) => {
    const state = { ...transferred(), bytesTotal, elapsedMs: host.nowMs() - startedAtMs };
    return columns === undefined ? transferText(state) : progressBar(state, columns);
  });
}

export interface BytesState {
  readonly doneBytes: number;
  /**
   * The bytes that were already done when the measurement began, as in a resumed download. The rate leaves them out.
   */
  readonly startBytes: number;
  readonly bytesTotal: number | undefined;
  readonly elapsedMs: number;
}

export interface ShownContent {
  /** The size of the content, a function that returns it if it can change, or `undefined` if it is unknown. */
  readonly bytesTotal: number | (() => number) | undefined;
  /** Whether this is an upload. Once all bytes are sent, the line then says that the members are still storing them. */
  readonly isStored?: boolean;
}

/**
 * Shows the progress of an upload or download in bytes, measured from now on. Nothing is shown unless standard error is
 * a terminal.
 */
export function showBytes(
  host: Host,
  doneBytes: () => number,
  { bytesTotal: total, isStored }: ShownContent,
): StatusLine {
  const startedAtMs = host.nowMs();
  const startBytes = doneBytes();
  return new StatusLine(host, (columns) => {
    if (columns === undefined) return "";
    const bytesTotal = typeof total === "function" ? total() : total;
    const state = { doneBytes: doneBytes(), startBytes, bytesTotal, elapsedMs: host.nowMs() - startedAtMs };
    if (isStored === true && state.doneBytes === bytesTotal) {
      return `${formatBytes(bytesTotal)} sent; waiting until enough members have stored them`;
    }
    return withBar(bytesText(state), shareOf(state.doneBytes, bytesTotal), columns);
  });
}

/** Formats the progress in bytes: the percentage, the size, the rate and the remaining time. */
export function bytesText({ doneBytes, startBytes, bytesTotal, elapsedMs }: BytesState): string {
  const rate = ratePerSecond(doneBytes - startBytes, elapsedMs);
  const share = shareOf(doneBytes, bytesTotal);
  if (bytesTotal === undefined || share === undefined) return `${formatBytes(doneBytes)}  ${formatBytes(rate)}/s`;
  const parts = [
    percentage(share),
    `${formatBytes(doneBytes)} of ${formatBytes(bytesTotal)}`,
    `${formatBytes(rate)}/s`,
  ];
  if (rate > 0 && share < 1) parts.push(`ETA ${formatDuration(((bytesTotal - doneBytes) * 1_000) / rate)}`);
  return parts.join("  ");
}

/** Formats the progress in keys: the percentage, the number of keys, the rate and the remaining time. */
export function transferText({ pairs, bytes = 0, bytesTotal, elapsedMs }: TransferState): string {
  const parts = [`${formatCount(pairs)} keys`, `${formatCount(ratePerSecond(pairs, elapsedMs))}/s`];
  const share = shareOf(bytes, bytesTotal);
  if (share === undefined) return parts.join("  ");
  parts.unshift(percentage(share));
  if (share > 0 && share < 1) parts.push(`ETA ${formatDuration((elapsedMs * (1 - share)) / share)}`);
  return parts.join("  ");
}

export function progressBar(state: TransferState, columns: number): string {
  return withBar(transferText(state), shareOf(state.bytes ?? 0, state.bytesTotal), columns);
}

/** Puts a progress bar before the text, if the share is known and the line has room for a bar. */
function withBar(text: string, share: number | undefined, columns: number): string {
  const width = Math.min(BAR_WIDTH_MAX, columns - text.length - 3);
  if (share === undefined || width < BAR_WIDTH_MIN) return text.slice(0, columns - 1);
  const filled = Math.round(share * width);
  return `${"━".repeat(filled)}${"╌".repeat(width - filled)}  ${text}`;
}

/** Returns the fraction that is done, from 0 to 1, or `undefined` if the total size is unknown or zero. */
function shareOf(bytes: number, bytesTotal: number | undefined): number | undefined {
  return bytesTotal === undefined || bytesTotal === 0 ? undefined : Math.min(1, bytes / bytesTotal);
}

function percentage(share: number): string {
  return `${String(Math.floor(share * 100)).padStart(3)}%`;
}
