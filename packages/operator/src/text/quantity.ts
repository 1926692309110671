/** Sizes, counts and durations in the form that people read. */
const BYTE_UNITS = ["bytes", "KiB", "MiB", "GiB", "TiB"] as const;

/** Formats a size with a binary unit, and with one decimal below 10: `5.5 GiB`. */
export function formatBytes(byteLength: number): string {
  const power = byteLength < 1 ? 0 : Math.min(BYTE_UNITS.length - 1, Math.floor(Math.log2(byteLength) / 10));
  const count = byteLength / 1_024 ** power;
  return `${power > 0 && count < 10 ? count.toFixed(1) : Math.floor(count)} ${BYTE_UNITS[power]}`;
}

/** Formats a count with thousands separators: `2,522`. Do not use it for IDs, which people copy. */
export function formatCount(count: number): string {
  // `Intl` would give the same result, but takes 20 ms to load its data, which is a lot for a short command.
  return String(Math.round(count)).replace(/\B(?=(\d{3})+$)/g, ",");
}

export function ratePerSecond(count: number, elapsedMs: number): number {
  return elapsedMs <= 0 ? 0 : (count * 1_000) / elapsedMs;
}

/** Formats a duration with at most two units: `1 h 5 min`. */
export function formatDuration(durationMs: number): string {
  if (durationMs < 1_000) return `${Math.round(durationMs)} ms`;
  const seconds = durationMs / 1_000;
  if (seconds < 10) return `${seconds.toFixed(1)} s`;
  const wholeSeconds = Math.round(seconds);
  if (wholeSeconds < 60) return `${wholeSeconds} s`;
  const minutes = Math.floor(wholeSeconds / 60);
  if (minutes < 60) return `${minutes} min ${wholeSeconds % 60} s`;
  return `${Math.floor(minutes / 60)} h ${minutes % 60} min`;
}
