import type { PeerAddress } from "@aspenjs/ports";
import { AspenError } from "@aspenjs/runtime";
import { limits } from "../limits.ts";
import type { VerifiedFrame } from "../tree/slice-verifier.ts";
import type { ProviderOutcome, ProviderReport } from "./fetch-report.ts";
import type { ProviderLink } from "./provider-link.ts";

export interface ProviderDeps {
  readonly connect: (address: PeerAddress) => Promise<ProviderLink>;
  readonly pause: (delayMs: number) => Promise<void>;
}

/** How many groups (16 KiB blocks) with wrong content a provider may send before `WRONG_SHARE_MAX` applies. */
const WRONG_GROUPS_FREE = 8;
/** A provider is given up when this share of its content is wrong, because it then costs more than it brings. */
const WRONG_SHARE_MAX = 0.25;

/** The state of one peer that a fetch downloads from: its connection, its failures and what it has delivered. */
export class Provider {
  readonly address: PeerAddress;
  readonly #deps: ProviderDeps;
  #link: Promise<ProviderLink> | undefined;
  #attempts = 0;
  #givenUp: { readonly outcome: ProviderOutcome; readonly error: AspenError } | undefined;
  #receivedBytes = 0;
  #receivedGroups = 0;
  #wrongGroups = 0;
  #hasNewWrongGroups = false;
  isSlow = false;

  constructor(address: PeerAddress, deps: ProviderDeps) {
    this.address = address;
    this.#deps = deps;
  }

  get peerId(): string {
    return this.address.peerId;
  }

  get isGivenUp(): boolean {
    return this.#givenUp !== undefined;
  }

  /**
   * Returns the open link, or connects.
   * @throws AspenError if the provider was given up, or cannot be reached
   */
  link(): Promise<ProviderLink> {
    if (this.#givenUp !== undefined) return Promise.reject(this.#givenUp.error);
    this.#link ??= this.#deps.connect(this.address);
    return this.#link;
  }

  count({ groups, wrongGroups }: VerifiedFrame): void {
    this.#receivedGroups += groups.length;
    for (const { bytes } of groups) this.#receivedBytes += bytes.byteLength;
    this.#wrongGroups += wrongGroups.length;
    this.#hasNewWrongGroups ||= wrongGroups.length > 0;
    const sentGroups = this.#receivedGroups + this.#wrongGroups;
    if (this.#wrongGroups <= WRONG_GROUPS_FREE || this.#wrongGroups < sentGroups * WRONG_SHARE_MAX) return;
    this.giveUp("lying", new AspenError("corrupt", `${this.#wrongGroups} of ${sentGroups} groups had wrong content`));
  }

  /** Whether the provider has sent wrong content since the last call of this method. */
  takeWrongGroups(): boolean {
    const hadNew = this.#hasNewWrongGroups;
    this.#hasNewWrongGroups = false;
    return hadNew;
  }

  /** Handles a failure of the link: waits before the next attempt, or gives the provider up. */
  async onFailure(error: unknown): Promise<void> {
    if (this.#givenUp !== undefined) return;
    const failure = error instanceof AspenError ? error : new AspenError("internal", String(error));
    this.close(failure);
    this.#attempts += 1;
    const outcome = failure.code === "corrupt" ? "lying" : "failed";
    if (!failure.retryable || this.#attempts >= limits.attemptsMax) this.giveUp(outcome, failure);
    else await this.#deps.pause(limits.retryDelayMs * 4 ** (this.#attempts - 1));
  }

  giveUp(outcome: ProviderOutcome, error: AspenError): void {
    this.#givenUp ??= { outcome, error };
    this.close(error);
  }

  close(reason: AspenError): void {
    const link = this.#link;
    this.#link = undefined;
    link?.then((open) => open.close(reason)).catch(() => {});
  }

  /** Ends the link without counting that as a failure of the provider. */
  release(): void {
    this.#link?.then((open) => open.release()).catch(() => {});
    this.#link = undefined;
  }

  report(): ProviderReport {
    const isLying = this.#wrongGroups > 0;
    return {
      peerId: this.peerId,
      outcome: this.#givenUp?.outcome ?? this.#outcome(),
      receivedBytes: this.#receivedBytes,
      wrongGroups: this.#wrongGroups,
      reason: this.#givenUp?.error.message ?? (isLying ? `${this.#wrongGroups} groups had wrong content` : undefined),
    };
  }

  #outcome(): ProviderOutcome {
    if (this.#wrongGroups > 0) return "lying";
    if (this.isSlow) return "slow";
    return this.#receivedBytes > 0 ? "used" : "unused";
  }
}
