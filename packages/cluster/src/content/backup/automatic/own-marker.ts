import { AspenError, type BackupDestination } from "@aspenjs/api";
import { markerName, writeSmallFile, type MarkerState } from "@aspenjs/data-directory/internal";
import { bytesToHex, SerialQueue } from "@aspenjs/runtime/internal";
import type { Needs } from "../../../foundation/feature.ts";
import { asAspenError } from "../../../tasks/background-faults.ts";
import { timing } from "./timing.ts";

const RENEWAL_BYTES = 8;

export interface MarkerContent {
  readonly seriesId: string;
  readonly state: MarkerState;
}

/** The file at the destination by which this node shows that it runs. */
export class OwnMarker {
  readonly #deps: Needs<"nodeId" | "clock" | "random" | "logger"> & { readonly destination: BackupDestination };
  /** Changes run one at a time, so that a slow renewal cannot bring back a marker that was removed. */
  readonly #changes = new SerialQueue();
  readonly #closing = new AbortController();
  #name: string | undefined;

  constructor(deps: Needs<"nodeId" | "clock" | "random" | "logger">, destination: BackupDestination) {
    this.#deps = { ...deps, destination };
  }

  /** Writes the marker with a new text, or removes it if the content is `undefined`. @throws AspenError */
  set(content: MarkerContent | undefined): Promise<void> {
    return this.#changes.run(async () => {
      const { nodeId, destination, clock, random, logger } = this.#deps;
      const late = new AbortController();
      const problem = `${destination.location} has not answered within ${timing.renewalMs} ms`;
      const cancel = clock.setTimer(timing.renewalMs, () => late.abort(new AspenError("unavailable", problem)));
      const signal = AbortSignal.any([late.signal, this.#closing.signal]);
      try {
        const name = content && markerName(content.seriesId, nodeId);
        const earlier = this.#name;
        if (earlier !== undefined && earlier !== name) {
          await destination.remove(earlier, signal).catch((error: unknown) => {
            // A destination that forbids removals must still get the new marker.
            if (name === undefined) throw error;
            logger.log("warn", "an earlier backup marker cannot be removed", { reason: asAspenError(error).message });
          });
        }
        this.#name = name;
        if (content === undefined || name === undefined) return;
        const renewal = bytesToHex(random.bytes(RENEWAL_BYTES));
        await writeSmallFile(destination, name, { state: content.state, renewal }, signal);
      } finally {
        cancel();
      }
    });
  }

  close(reason: AspenError): void {
    this.#closing.abort(reason);
  }
}
