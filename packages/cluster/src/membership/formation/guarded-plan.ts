/** Joins the plan of formation with the `FoundingGuard`, which matters only to nodes that would found a cluster. */
import type { FoundingPart } from "../bootstrap/bootstrap-guard.ts";
import { foundingPeers, planFormation, type FormationPlan } from "./formation-plan.ts";
import type { FormationView } from "./formation-view.ts";

export function foundingPartOf(view: FormationView): FoundingPart {
  const { kind } = planFormation(view);
  if (kind === "found") return "founder";
  if (view.membership !== undefined || kind !== "wait") return "none";
  return foundingPeers(view) === undefined || view.obstacle !== undefined ? "undecided" : "cofounder";
}

export function planGuardedFormation(view: FormationView, obstacle: string | undefined): FormationPlan {
  const isHeld = obstacle !== undefined && ["founder", "cofounder"].includes(foundingPartOf(view));
  return isHeld ? { kind: "wait", reason: obstacle } : planFormation(view);
}
