/**
 * Joins the plan of formation with the `BootstrapGuard`, which matters only to nodes that would bootstrap a cluster.
 */
import type { BootstrapRole } from "../bootstrap/bootstrap-guard.ts";
import { bootstrapPeers, planFormation, type FormationPlan } from "./formation-plan.ts";
import type { FormationView } from "./formation-view.ts";

export function bootstrapRoleOf(view: FormationView): BootstrapRole {
  const { kind } = planFormation(view);
  if (kind === "bootstrap") return "initiator";
  if (view.membership !== undefined || kind !== "wait") return "none";
  return bootstrapPeers(view) === undefined || view.blockingReason !== undefined ? "undecided" : "participant";
}

export function planGuardedFormation(view: FormationView, blockingReason: string | undefined): FormationPlan {
  const isHeld = blockingReason !== undefined && ["initiator", "participant"].includes(bootstrapRoleOf(view));
  return isHeld ? { kind: "wait", reason: blockingReason } : planFormation(view);
}
