import type { Claimant } from "@aspenjs/coordination";
import { listWaitQueues, type WaitQueueListing } from "@aspenjs/coordination/internal";
import { formatDuration, printable, processText } from "@aspenjs/operator/internal";
import type { Invocation } from "../../invocation/invocation.ts";
import type { JsonValue } from "../../output/report.ts";
import { itemTable, right } from "../../output/table.ts";
import { shellText } from "./json-text.ts";
import { withScope, type ScopeOptions } from "./scope.ts";

/** Prints the holders and waiters of all locks and semaphores, or of all elections. */
export async function printLines(
  invocation: Invocation,
  options: ScopeOptions,
  subject: "locks" | "elections",
  only: string | undefined,
): Promise<void> {
  const isElection = subject === "elections";
  const all = await withScope(invocation, options, ({ store, where }) => listWaitQueues(store, where));
  const lines = all.filter(({ kind, name }) => (kind === "election") === isElection && name === (only ?? name));
  const rows = lines.flatMap(({ name, holders, waiters }) => [
    ...holders.map((claimant) => ({ ...claimant, name, state: isElection ? "leads" : "holds" })),
    ...waiters.map((claimant) => ({ ...claimant, name, state: "waits" })),
  ]);
  type Row = (typeof rows)[number];
  const last = isElection
    ? { VALUE: ({ value }: Row) => printable(shellText(value)) }
    : { MODE: ({ mode, permits }: Row) => (permits === undefined ? mode : `permits: ${permits}`) };
  await invocation.print({
    json: { [subject]: lines.map(waitQueueJson) },
    jsonLines: lines.map(waitQueueJson),
    table: (view) =>
      itemTable(rows, view, {
        NAME: ({ name }) => printable(name),
        STATE: ({ state }) => state,
        TOKEN: right(({ token }) => token),
        AGE: right(({ joinedAtMs }) => formatDuration(Math.max(0, Date.now() - joinedAtMs))),
        LABEL: ({ label }) => printable(label),
        PROCESS: (row) => printable(processText(row)),
        ...last,
      }),
    raw: () => lines.map(({ name }) => `${name}\n`).join(""),
  });
}

function waitQueueJson({ kind, name, limit, holders, waiters }: WaitQueueListing): JsonValue {
  return { kind, name, limit, holders: holders.map(claimantJson), waiters: waiters.map(claimantJson) };
}

function claimantJson({ value, leaseId, ...rest }: Claimant): JsonValue {
  return { ...rest, value: value as JsonValue, leaseId: leaseId === undefined ? null : String(leaseId) };
}
