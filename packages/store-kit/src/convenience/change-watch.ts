import { refusalOfOptions } from "@aspenjs/kv/internal";
import { AspenError } from "@aspenjs/runtime";
import type { TypedWatch, TypedWatchBatch } from "../views/typed-requests.ts";
import type { Change, ChangeWatch } from "./short-forms.ts";

const END = { done: true, value: undefined } as const;

/** Reports the changes of each batch one by one. All iterators of the result share one position. */
export function changesOf<Value>(watch: TypedWatch<Value>, signal: AbortSignal | undefined): ChangeWatch<Value> {
  const batches = watch[Symbol.asyncIterator]();
  /** The rest of the current batch, last change first. */
  let unread: Change<Value>[] = [];
  let isClosed = false;
  const isAborted = (): boolean => signal?.aborted === true;
  const close = (): Promise<void> => {
    isClosed = true;
    unread = [];
    return watch.close();
  };
  const next = async (): Promise<IteratorResult<Change<Value>, undefined>> => {
    while (!isClosed && !isAborted()) {
      const value = unread.pop();
      if (value !== undefined) return { done: false, value };
      const batch = await batches.next().catch((error: unknown) => {
        // An abort or a closed client ends the loop quietly. The application itself caused both, and its loop often
        // runs in the background, where an error would end the process.
        if (isAborted() || AspenError.isCode(error, "shutting_down")) return END;
        throw error;
      });
      if (batch.done === true) break;
      unread = singleChanges(batch.value).reverse();
    }
    return END;
  };
  const iterator = { next, return: () => close().then(() => END) };
  return {
    fromRevision: watch.fromRevision,
    close: (...given: unknown[]) => refusalOfOptions("close", given) ?? close(),
    [Symbol.asyncDispose]: close,
    [Symbol.asyncIterator]: () => iterator,
  };
}

function singleChanges<Value>({ revision, changes }: TypedWatchBatch<Value>): Change<Value>[] {
  return changes.map((change) =>
    change.kind === "put"
      ? { kind: "put", key: change.entry.key, value: change.entry.value, revision }
      : { kind: "delete", key: change.key, revision },
  );
}
