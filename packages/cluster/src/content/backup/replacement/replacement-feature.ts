import type { ClientEntrance } from "../../../clients/client-entrance.ts";
import type { Feature, Needs } from "../../../foundation/feature.ts";
import type { NodeWarnings } from "../../../foundation/node-warnings.ts";
import { ledgerOf } from "../automatic/own-ledger.ts";
import { FirstPoll } from "./first-poll.ts";
import { Replacement } from "./replacement.ts";

type ReplacementNeeds = Needs<"identity" | "backups" | "keyring" | "raft" | "state" | "fence"> &
  Needs<"faults" | "clock" | "logger">;

/** Adds the read-only state of a cluster that a restore or a recovery has replaced. */
export function replacementFeature(
  node: ReplacementNeeds,
  { clients, warnings }: { readonly clients: ClientEntrance; readonly warnings: NodeWarnings },
) {
  const { backups } = node;
  const logger = node.logger.child({ part: "backup" });
  const replacement = new Replacement({ ...node, warnings, logger, askToResume: () => clients.local.resumeWrites() });
  const ledger = ledgerOf(node.state);
  const readLedger = () => {
    ledger.refresh();
    return ledger.value;
  };
  const firstPoll = backups && new FirstPoll({ ...node, backups, replacement, readLedger, logger });
  replacement.firstPoll = firstPoll?.pending;
  const feature = {
    name: "replacement",
    start: () => replacement.refresh(),
    stop: () => firstPoll?.stop(),
    onApplied() {
      replacement.refresh();
      void firstPoll?.pending();
    },
    handlers: { resumeWrites: () => replacement.resume() },
  } satisfies Feature;
  return { ...feature, replacement, firstPoll };
}
