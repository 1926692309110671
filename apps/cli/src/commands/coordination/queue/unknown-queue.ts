import { printable } from "@aspenjs/operator/internal";
import { listQueueNames } from "@aspenjs/queue/internal";
import type { Invocation } from "../../../invocation/invocation.ts";
import type { Scope } from "../scope.ts";

const NAMES_SHOWN_MAX = 10;

/**
 * Warns if no queue has this name. Queues are not created explicitly, so a mistyped name would look like an empty
 * queue.
 */
export async function hintIfUnknown(invocation: Invocation, { store, where }: Scope, name: string): Promise<void> {
  const names = await listQueueNames(store, where);
  if (names.includes(name)) return;
  const shown = names.slice(0, NAMES_SHOWN_MAX).map((known) => printable(known));
  const more = names.length > shown.length ? ', and more in "aspen queue ls"' : "";
  const others = names.length === 0 ? "No other queue has any" : `These have: ${shown.join(", ")}${more}`;
  invocation.hint(`the queue "${printable(name)}" is unknown: it has no jobs, workers or schedules. ${others}`);
}
