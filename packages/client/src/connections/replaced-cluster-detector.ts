import { AspenError } from "@aspenjs/runtime";
import { withoutToken } from "@aspenjs/runtime/internal";
import { limits } from "../limits.ts";

/**
 * Distinguishes a cluster that was replaced from a cluster that is only down. A cluster counts as replaced if no member
 * responds, and a foreign node keeps responding at a member's address. One such address is enough, because a restored
 * cluster begins with one node.
 */
export class ReplacedClusterDetector {
  /** For each address, the time since which a foreign node has answered every dial there. */
  readonly #sinceMs = new Map<string, number>();

  noteMember(): void {
    this.#sinceMs.clear();
  }

  noteFailure(address: string, isForeignNode: boolean, nowMs: number): void {
    if (isForeignNode) this.#sinceMs.set(address, this.#sinceMs.get(address) ?? nowMs);
    else this.#sinceMs.delete(address);
  }

  /**
   * Returns the error that says that the cluster was replaced, or `undefined` while its members may only be restarting.
   */
  verdict(nowMs: number): AspenError | undefined {
    const [[address, sinceMs] = ["", nowMs]] = this.#sinceMs;
    if (nowMs - sinceMs < limits.strangerPatienceMs) return undefined;
    const message = `no member answers, and another node does at ${address}. If the cluster was replaced or restored, connect with a new ticket`;
    return new AspenError("unauthorized", message, {
      details: { reason: "otherCluster", address: withoutToken(address) },
    });
  }
}
