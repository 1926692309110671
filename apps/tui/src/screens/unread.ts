/**
 * What a screen says in place of data.
 *
 * UN1  What was refused, not reached or not searched is never shown as absent, and never as still being read.
 */
import { isCutOff } from "../state/cluster-view.ts";
import { hasPrefixes } from "../state/ticket-scope.ts";
import { toned, wrapText, type Line, type Tone } from "../view/line.ts";
import type { ScreenContext } from "./screen.ts";

/** Returns why the data of the screen has not arrived, or `undefined` if it is simply being read. */
export function unreadReason({ cluster, nowMs, problem }: ScreenContext): string | undefined {
  const { connection } = cluster;
  if (connection.kind === "noCluster") return "not read: the nodes belong to no cluster yet";
  if (connection.kind !== "connected") return `not read: ${connection.problem ?? "there is no connection yet"}`;
  if (problem !== undefined) return `not read: ${problem}`;
  return isCutOff(cluster, nowMs) ? "not read: no member is reached" : undefined;
}

/** The lines of a screen whose data has not arrived. */
export function unreadLines(context: ScreenContext): readonly Line[] {
  const reason = unreadReason(context);
  return reason === undefined ? [[toned("faint", "reading")]] : textLines(reason, "warning", context);
}

/** The text of an empty list. With a ticket that has key prefixes, it does not claim that the cluster has none. */
export function noneText(things: string, advice: string, { cluster }: ScreenContext): string {
  return hasPrefixes(cluster.ticket) ? `no ${things} that this ticket reaches` : `no ${things}; ${advice}`;
}

export function textLines(
  text: string,
  tone: Tone | undefined,
  { columns }: Pick<ScreenContext, "columns">,
): readonly Line[] {
  return wrapText(text, columns).map((line) => [{ text: line, tone }]);
}

/** The page that takes the place of every screen while the ticket is refused. */
export function refusedLines(problem: string, context: ScreenContext): readonly Line[] {
  const { ticket, ticketSource } = context.cluster;
  const prefixes = hasPrefixes(ticket) ? " --prefix PREFIX" : "";
  return [
    [],
    ...textLines(`The ticket is refused: ${problem}.`, "bad", context),
    ...textLines("So the dashboard cannot see the cluster. This says nothing about its health.", undefined, context),
    [],
    ...textLines("Issue a new ticket, with an admin ticket or the cluster secret:", undefined, context),
    [toned("accent", `  aspen cluster ticket --access ${ticket.access}${prefixes}`)],
    [],
    ...textLines(
      `The ticket is from ${ticketSource}. If that is a file, write the new ticket into it, and the dashboard ` +
        "continues. Otherwise press q, and start it with the new ticket.",
      undefined,
      context,
    ),
  ];
}
