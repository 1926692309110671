/// <reference lib="dom" />
/**
 * Marks in `localStorage` which replicas exist, so that it is noticed when the browser removes one from IndexedDB (DI6
 * of SPEC.md). Workers have no `localStorage`, and it may be full or forbidden. A replica then works without its mark.
 */

export function isMarked(databaseName: string): boolean {
  return withMarks((marks) => marks.getItem(databaseName) !== null) ?? false;
}

export function setMarked(databaseName: string, isStored: boolean): void {
  withMarks((marks) => (isStored ? marks.setItem(databaseName, "stored") : marks.removeItem(databaseName)));
}

function withMarks<Result>(use: (marks: Storage) => Result): Result | undefined {
  try {
    return use(localStorage);
  } catch {
    return undefined;
  }
}
