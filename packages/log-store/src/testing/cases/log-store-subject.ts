import type { LogStore } from "@aspenjs/ports";
import type { AcceptanceCase } from "@aspenjs/ports/testing";

/** The implementation of `LogStore` that the acceptance suite tests. */
export interface LogStoreSubject {
  /** Opens an empty store on a new disk. It may close stores of earlier cases. */
  open(): Promise<LogStore>;
  /** Closes the store that was opened last, and opens its disk again. */
  reopen(): Promise<LogStore>;
}

/** A case that starts with an empty store. */
export function test(
  name: string,
  run: (store: LogStore, reopen: () => Promise<LogStore>) => Promise<void>,
): AcceptanceCase<LogStoreSubject> {
  return { name, run: async (subject) => run(await subject.open(), () => subject.reopen()) };
}
