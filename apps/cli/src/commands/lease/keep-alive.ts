import type { LeaseId, LeaseStatus } from "@aspenjs/kv";
import { formatDuration, printable, type CheckedStore } from "@aspenjs/operator/internal";
import { AspenError } from "@aspenjs/runtime";
import { argParser } from "../../arguments/arg-parser.ts";
import { parseLeaseId } from "../../arguments/lease-argument.ts";
import { AspenCommand } from "../../invocation/aspen-command.ts";
import type { Invocation } from "../../invocation/invocation.ts";
import { limits } from "../../limits.ts";
import { leaseJson } from "../../output/entry-output.ts";
import type { Report } from "../../output/report.ts";
import type { Host } from "../../terminal/host.ts";
import { runUntilInterrupted } from "../../terminal/interruption.ts";

interface KeepAliveOptions {
  readonly once?: boolean;
}

export function leaseKeepAliveCommand(): AspenCommand {
  return new AspenCommand("keep-alive")
    .summary("renew a lease until Ctrl-C")
    .description(
      "Renews a lease each time a third of its time to live has passed, until Ctrl-C, and prints a line for each renewal.\n" +
        "Exits with 3 when the lease does not exist or has ended.",
    )
    .argument("<id>", "ID of the lease", argParser(parseLeaseId))
    .option("--once", "renew it once, then exit")
    .notes(`
If the cluster is unreachable, the command retries until the lease may have expired. After Ctrl-C, the lease expires
when its remaining time is over; "aspen lease revoke" ends it at once.
`)
    .examples(["aspen lease keep-alive 12", "until Ctrl-C"], "aspen lease keep-alive 12 --once")
    .run((invocation, leaseId: LeaseId, { once = false }: KeepAliveOptions) =>
      invocation.withClient(async ({ store }) => {
        const renewer = new LeaseRenewer(store, leaseId, invocation.host);
        if (once) return invocation.print(renewalReport(await renewer.renew()));
        return keepAlive(invocation, renewer);
      }),
    );
}

function keepAlive(invocation: Invocation, renewer: LeaseRenewer): Promise<void> {
  const { host } = invocation;
  return runUntilInterrupted(host, async (signal) => {
    let isPrinting = false;
    while (!signal.aborted) {
      const status = await renewer.renewWithRetries(signal, ({ code, message }) =>
        invocation.hint(`aspen: ${code}: ${printable(message)}; retrying`),
      );
      // Printing is not awaited, so that a blocked output cannot make the lease expire. Renewals during the blockage
      // are not reported.
      if (!isPrinting) {
        isPrinting = true;
        void invocation.print(renewalReport(status)).finally(() => (isPrinting = false));
      }
      await host.wait(renewer.pauseMs, signal);
    }
  });
}

function renewalReport(status: LeaseStatus): Report {
  const { leaseId, remainingMs } = status;
  return {
    json: leaseJson(status),
    table: () => `lease ${leaseId} renewed for ${formatDuration(remainingMs)}`,
    raw: () => `${Math.floor(remainingMs)}\n`,
  };
}

/**
 * How often the lease is renewed within its time to live. Three leaves time for further attempts if a renewal fails.
 */
const RENEWALS_PER_TTL = 3;

interface Renewal {
  readonly ttlMs: number;
  /** The earliest time at which the lease can expire, on the monotonic clock of this process. */
  readonly expiresAtMs: number;
}

class LeaseRenewer {
  readonly #store: CheckedStore;
  readonly #leaseId: LeaseId;
  readonly #host: Pick<Host, "nowMs" | "wait">;
  #last: Renewal | undefined;

  constructor(store: CheckedStore, leaseId: LeaseId, host: Pick<Host, "nowMs" | "wait">) {
    this.#store = store;
    this.#leaseId = leaseId;
    this.#host = host;
  }

  /** The time between renewals. */
  get pauseMs(): number {
    return (this.#last?.ttlMs ?? 0) / RENEWALS_PER_TTL;
  }

  /**
   * Renews the lease once.
   * @throws AspenError `not_found` if the lease does not exist or has ended
   */
  async renew(): Promise<LeaseStatus> {
    const requestedAtMs = this.#host.nowMs();
    try {
      const status = await this.#store.keepLeaseAlive(this.#leaseId);
      // The cluster restarted the time to live after the request was sent, so the lease lasts at least until this time.
      this.#last = { ttlMs: status.ttlMs, expiresAtMs: requestedAtMs + status.ttlMs };
      return status;
    } catch (error) {
      if (!AspenError.isCode(error, "not_found")) throw error;
      const message = this.#last === undefined ? "does not exist" : "has ended";
      throw new AspenError("not_found", `lease ${this.#leaseId} ${message}`, { details: error.details });
    }
  }

  /** Repeats a renewal after temporary errors, while the lease exists according to the last successful renewal. */
  async renewWithRetries(signal: AbortSignal, onRetry: (error: AspenError) => void): Promise<LeaseStatus> {
    for (;;) {
      try {
        return await this.renew();
      } catch (error) {
        const remainingMs = this.#last === undefined ? 0 : this.#last.expiresAtMs - this.#host.nowMs();
        const isFinal = !(error instanceof AspenError) || !error.retryable || remainingMs <= 0 || signal.aborted;
        if (isFinal) throw error;
        onRetry(error);
        await this.#host.wait(Math.min(limits.keepAliveRetryMsMax, remainingMs), signal);
      }
    }
  }
}
