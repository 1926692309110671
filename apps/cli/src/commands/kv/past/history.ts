import { printableEntryValue, type CheckedStore } from "@aspenjs/operator/internal";
import type { KeyValueEntry } from "@aspenjs/kv";
import { withWholeValues } from "@aspenjs/kv/internal";
import { AspenError } from "@aspenjs/runtime";
import { AspenCommand } from "../../../invocation/aspen-command.ts";
import type { Invocation } from "../../../invocation/invocation.ts";
import { entryJson, rawValue } from "../../../output/entry-output.ts";
import type { JsonValue, Report } from "../../../output/report.ts";
import { itemTable, right } from "../../../output/table.ts";
import { watchForInterruption } from "../../../terminal/interruption.ts";
import { readKeyHistory, type KeyHistory, type PastChange } from "./key-history.ts";

export function kvHistoryCommand(): AspenCommand {
  return new AspenCommand("history")
    .summary("list the changes of a key")
    .description("Lists the values that a key had, the oldest first, as far back as the cluster keeps its history.")
    .argument("<key>", "the key")
    .notes(`
The cluster keeps changes for one hour, and at most the last 65,536 revisions or 32 MiB for all keys together. The current
value of a key is always listed. If earlier changes are gone, the command says at which revision the history begins.
`)
    .examples("aspen kv history greeting", ["aspen kv get greeting --revision 41", "one of these values"])
    .run(printHistory);
}

async function printHistory(invocation: Invocation, key: string): Promise<void> {
  using interruption = watchForInterruption(invocation.host);
  const { history, changes } = await invocation.withClient(async ({ store }) => {
    const read = await readKeyHistory(store, key, interruption.signal);
    const listed = withEarliestValue(read);
    const isRaw = invocation.options.output === "raw";
    return { history: read, changes: isRaw ? await withContents(store, listed, interruption.signal) : listed };
  });
  const { current, firstRevision } = history;
  if (changes.length === 0) {
    throw new AspenError(
      "not_found",
      `key "${key}" does not exist, and has no changes since revision ${firstRevision}`,
    );
  }
  await invocation.print(historyReport(changes, history));
  const isWhole = firstRevision === 1 || (current !== undefined && changes.length === current.version);
  if (!isWhole) invocation.hint(`changes before revision ${firstRevision} are no longer kept`);
}

/** Puts the key's value from before the first kept change in front of the changes. It may be older than the history. */
function withEarliestValue({ changes, current }: KeyHistory): readonly PastChange[] {
  const before = changes.length === 0 ? current : changes[0]?.change.previous;
  if (before === undefined) return changes;
  return [{ revision: before.modRevision, change: { kind: "put", entry: before } }, ...changes];
}

/** Reads the content of the large values, which only the `raw` format prints. */
async function withContents(
  store: CheckedStore,
  changes: readonly PastChange[],
  signal: AbortSignal,
): Promise<readonly PastChange[]> {
  const entries = changes.map(({ change }) => (change.kind === "put" ? (change.entry as KeyValueEntry) : undefined));
  const whole = await withWholeValues(entries, store.readBlob.bind(store), { signal });
  return changes.map((past, position) => {
    const entry = whole[position];
    return entry === undefined ? past : { ...past, change: { kind: "put", entry } };
  });
}

function historyReport(changes: readonly PastChange[], { firstRevision, revision }: KeyHistory): Report {
  const lines = changes.map(changeJson);
  return {
    json: { changes: lines, firstRevision, revision },
    jsonLines: lines,
    table: (view) =>
      itemTable(changes, view, {
        REVISION: right((past) => past.revision),
        CHANGE: ({ change }) => change.kind,
        VALUE: ({ change }) => (change.kind === "put" ? printableEntryValue(change.entry, view.widthMax) : ""),
      }),
    raw: () => Buffer.concat(changes.flatMap(rawLine)),
  };
}

/** The revision, a tab, and the value byte for byte. */
function rawLine({ revision, change }: PastChange): Uint8Array[] {
  const value = change.kind === "put" ? rawValue(change.entry) : new Uint8Array();
  return [Buffer.from(`${revision}\t`), value, Buffer.from("\n")];
}

function changeJson({ revision, change }: PastChange): JsonValue {
  if (change.kind === "delete") return { kind: "delete", key: change.key, revision };
  return { kind: "put", revision, ...(entryJson(change.entry) as object) };
}
