/**
 * Lets a feature reject or delay the writes of clients, at the last step before they get their place in the log.
 *
 * Invariant
 * KWF1  No write of a client enters the log after an entry that was proposed while the rule rejected them. A new leader
 *       asks the rule only after it has applied the entries of earlier terms.
 */
import type { CommandResult } from "@aspenjs/kv";
import type { Term } from "@aspenjs/ports";
import type { AspenError } from "@aspenjs/runtime";
import type { TermGate } from "./term-gate.ts";
import type { Proposer } from "./trace-step.ts";

export type FenceVerdict =
  | { readonly kind: "open" }
  | { readonly kind: "reject"; readonly error: AspenError }
  | { readonly kind: "wait"; readonly until: Promise<unknown> };

type Command = Parameters<Proposer["propose"]>[0];

export class WriteFence implements Proposer {
  readonly #gate: TermGate;
  #rule: () => FenceVerdict = () => ({ kind: "open" });
  /** The term in which the rule has let a write pass. Further writes of that term pass without asking it. */
  #openTerm: Term | undefined;

  constructor(gate: TermGate) {
    this.#gate = gate;
  }

  /** Whether writes are rejected or delayed, as far as this node knows. */
  get isClosed(): boolean {
    return this.#openTerm !== this.#gate.term && this.#rule().kind !== "open";
  }

  setRule(rule: () => FenceVerdict): void {
    this.#rule = rule;
  }

  /** Makes the next write ask the rule again. Call it when the rule may no longer let writes pass. */
  reconsider(): void {
    this.#openTerm = undefined;
  }

  /** For changes that do not pass through this fence. @throws AspenError if writes are rejected */
  assertNotRejecting(): void {
    const verdict = this.#rule();
    if (verdict.kind === "reject") throw verdict.error;
  }

  /** As `assertNotRejecting`, after any delay. */
  async admit(): Promise<void> {
    const verdict = this.#rule();
    if (verdict.kind === "wait") await verdict.until;
    this.assertNotRejecting();
  }

  propose(command: Command): Promise<CommandResult> {
    const gate = this.#gate;
    return this.#openTerm === gate.term ? gate.propose(command) : gate.asLeader(() => this.#ask(command));
  }

  readIndex(mode: Parameters<Proposer["readIndex"]>[0]): Promise<void> {
    return this.#gate.readIndex(mode);
  }

  #ask(command: Command): Promise<CommandResult> {
    const verdict = this.#rule();
    if (verdict.kind === "reject") return Promise.reject(verdict.error);
    if (verdict.kind === "wait") return verdict.until.then(() => this.propose(command));
    this.#openTerm = this.#gate.term;
    return this.#gate.propose(command);
  }
}
