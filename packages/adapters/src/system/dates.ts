/** The libraries date cookies and headers by the clock of the system, also when a test has stopped the store's. */

export function dateIn(durationMs: number): Date {
  return new Date(Date.now() + durationMs);
}

export function msUntil(date: Date | string | number): number {
  return new Date(date).getTime() - Date.now();
}
