import { assert } from "@aspenjs/runtime/internal";
import { SeededRandom } from "@aspenjs/runtime/deterministic";
import { KeySpace } from "../workload/key-space.ts";
import { Workload } from "../workload/workload.ts";
import { faultNamed } from "./fault-catalogue.ts";
import type { PlannedFault } from "./fault-plan.ts";
import type { FaultTarget, Undo } from "./fault.ts";

const NO_WORKLOAD = { clientCount: 0, lockHolderCount: 0, watcherCount: 0, thinkMsMax: 0, consistencies: [] };

/** Injects planned faults and ends them after their durations. */
export class FaultInjector {
  readonly #target: FaultTarget;
  readonly #active = new Set<Undo>();
  /** How often each fault was injected, by name. Skipped injections do not count. */
  readonly counts: Record<string, number> = {};

  constructor(target: FaultTarget) {
    this.#target = target;
  }

  /** Creates an injector for a simulation that brings its own clients. @internal */
  static withoutWorkload(world: FaultTarget["world"], operator: FaultTarget["operator"]): FaultInjector {
    const workload = new Workload(world, { ...NO_WORKLOAD, keys: new KeySpace(1) });
    return new FaultInjector({ world, workload, operator });
  }

  /** Schedules the faults of the plan, except those whose time has passed. */
  schedule(plan: readonly PlannedFault[]): void {
    const { time } = this.#target.world;
    for (const planned of plan) {
      const dueUs = planned.atMs * 1_000;
      if (dueUs >= time.nowUs) time.after(dueUs - time.nowUs, () => this.inject(planned));
    }
  }

  /** Ends all active faults and restarts all nodes. */
  healAll(): void {
    for (const undo of this.#active) undo();
    this.#active.clear();
    const { world } = this.#target;
    for (const node of world.nodes.values()) world.startAgain(node);
  }

  /** Injects the fault now. */
  inject(planned: PlannedFault): void {
    const { world } = this.#target;
    if (world.violation !== undefined) return;
    const fault = faultNamed(planned.name);
    assert(fault !== undefined, `"${planned.name}" is a fault`);
    const outcome = fault.strike(this.#target, new SeededRandom(planned.seed));
    if (outcome.kind === "skipped") return;
    this.counts[fault.name] = (this.counts[fault.name] ?? 0) + 1;
    world.trace.note("fault", fault.name, outcome.text);
    const { undo } = outcome;
    if (undo === undefined) return;
    this.#active.add(undo);
    world.time.after(planned.durationMs * 1_000, () => {
      if (!this.#active.delete(undo)) return;
      undo();
      world.trace.note("fault", fault.name, "ends");
    });
  }
}
