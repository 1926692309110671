/**
 * Returns the date after this duration by the system clock, not by the store's clock, which a test may have stopped.
 * The libraries date their cookies and headers by the system clock too.
 */

export function dateIn(durationMs: number): Date {
  return new Date(Date.now() + durationMs);
}

export function msUntil(date: Date | string | number): number {
  return new Date(date).getTime() - Date.now();
}

export function dateOf(date: Date | string | number): Date {
  return new Date(date);
}
