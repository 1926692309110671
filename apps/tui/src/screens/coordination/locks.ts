/** Locks, semaphores and elections: who holds them and who waits. */
import { listWaitQueues, type WaitQueueListing } from "@aspenjs/coordination/internal";
import { processText } from "@aspenjs/operator/internal";
import { toned } from "../../view/line.ts";
import { shortAge, shortCount } from "../../view/short-text.ts";
import type { TableColumn } from "../../view/table.ts";
import { valuePage, type Page, type Row } from "../pages/page.ts";
import { pagesScreen, rowBinding } from "../pages/pages-screen.ts";
import { DELETE_KEYS } from "../screen.ts";
import { deleteOwnKeyDialog, namesOf, placedPage, processCells, quoted, startAt, type GivenPrefix } from "./place.ts";

type Claimant = WaitQueueListing["holders"][number];

const LINE_COLUMNS: readonly TableColumn[] = [
  { heading: "NAME", widthMin: 12 },
  { heading: "KIND", dropOrder: 1 },
  { heading: "HELD", align: "right" },
  { heading: "WAITING", align: "right" },
  { heading: "WAIT", align: "right", dropOrder: 2 },
  { heading: "HOLDER", widthMin: 18, dropOrder: 3 },
];
const CLAIMANT_COLUMNS: readonly TableColumn[] = [
  { heading: "STATE" },
  { heading: "LABEL", widthMin: 12 },
  { heading: "HOST", widthMin: 10, dropOrder: 0 },
  { heading: "PID", align: "right", dropOrder: 0 },
  { heading: "TOKEN", align: "right" },
  { heading: "AGE", align: "right" },
  { heading: "LEASE", align: "right", dropOrder: 2 },
  { heading: "CLAIM", widthMin: 18, dropOrder: 1 },
];

export const locksScreen = pagesScreen({
  name: "locks",
  aliases: ["lock", "leaders", "elections", "semaphores"],
  title: "Locks",
  start: startAt(linesPage),
  opens: "show the holders and waiters, then all about one of them",
  bindings: [
    rowBinding(
      "delete",
      { keys: DELETE_KEYS, does: "take the hold or the place in line away", hint: "delete" },
      "press Enter, and select a holder or a waiter",
    ),
  ],
});

function linesPage(given: GivenPrefix): Page {
  return placedPage("Locks and leaders", given, async ({ store, prefix }, { options, host }) => {
    const lines = await listWaitQueues(store, { ...options, prefix });
    const rows = lines.map((line) => waitQueueRow(line, given, host.clock.wallMs()));
    return { kind: "table", columns: LINE_COLUMNS, rows, empty: `no lock, semaphore or election in ${prefix}` };
  });
}

function waitQueueRow(line: WaitQueueListing, given: GivenPrefix, wallMs: number): Row {
  const { kind, name, holders, waiters, limit } = line;
  const permits = holders.reduce((sum, holder) => sum + (holder.permits ?? 1), 0);
  const labels = namesOf(holders);
  return {
    id: `${kind} ${name}`,
    text: `${name} ${kind} ${labels}`,
    cells: [
      name,
      kind,
      limit === undefined ? shortCount(permits) : `${shortCount(permits)}/${shortCount(limit)}`,
      waiters.length === 0 ? "0" : toned("warning", shortCount(waiters.length)),
      ageOf(waiters[0], wallMs),
      labels,
    ],
    open: () => claimantsPage(line, given),
  };
}

function claimantsPage({ kind, name }: WaitQueueListing, given: GivenPrefix): Page {
  return placedPage(`${kind} ${name}`, given, async ({ store, prefix }, { options, host }) => {
    const lines = await listWaitQueues(store, { ...options, prefix, only: { kind, name } });
    const wallMs = host.clock.wallMs();
    const rows = lines.flatMap((line) => [
      ...line.holders.map((holder) => claimantRow(line, holder, kind === "election" ? "leads" : "holds", wallMs)),
      ...line.waiters.map((waiter) => claimantRow(line, waiter, "waits", wallMs)),
    ]);
    return { kind: "table", columns: CLAIMANT_COLUMNS, rows, empty: "nobody holds it or waits for it" };
  });
}

function claimantRow({ kind, name }: WaitQueueListing, claimant: Claimant, state: string, wallMs: number): Row {
  const { key, label, token, leaseId, mode, permits, value } = claimant;
  const share = permits === undefined ? mode : `${permits} ${permits === 1 ? "permit" : "permits"}`;
  const claim = kind === "election" ? JSON.stringify(value ?? null) : share;
  return {
    id: key,
    text: `${label} ${processText(claimant)} ${state} ${claim}`,
    cells: [
      toned(state === "waits" ? "warning" : "good", state),
      label,
      ...processCells(claimant),
      String(token),
      ageOf(claimant, wallMs),
      String(leaseId ?? "-"),
      claim,
    ],
    open: () => valuePage(label, JSON.stringify(claimant)),
    delete: () =>
      deleteOwnKeyDialog(`Remove from the ${kind}`, key, [
        `Removes ${quoted(label)} (token ${token}), which ${state}, from the ${kind} ${quoted(name)}.`,
        "Its process is not stopped. If it holds, the next in line takes over, and only writes with its guard are refused.",
      ]),
  };
}

function ageOf(claimant: Claimant | undefined, wallMs: number): string {
  return claimant === undefined || claimant.joinedAtMs === 0 ? "-" : shortAge(wallMs - claimant.joinedAtMs);
}
