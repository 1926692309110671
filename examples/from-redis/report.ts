const PROGRESS_EVERY_MS = 2_000;

/** Escapes the characters that could control a terminal or begin a line. */
export function printable(text: string): string {
  return text.replaceAll(/[\p{C}\u2028\u2029]/gu, (character) => `\\u{${character.codePointAt(0)?.toString(16)}}`);
}

/** Cuts the long parts of a key or an id, which may be session ids or tokens. */
export function shortened(name: string): string {
  return name.slice(0, 200).replaceAll(/[^:]{20,}/g, (part) => `${part.slice(0, 6)}…`);
}

/** Prints the list to stdout and the progress to stderr. It keeps only numbers, so its memory does not grow. */
export class Report {
  readonly #counts = { keys: 0, sessions: 0, jobs: 0, schedulers: 0, "copied earlier": 0, expired: 0, listed: 0 };
  #printedAtMs = performance.now();

  get hasLines(): boolean {
    return this.#counts.listed > 0;
  }

  count(what: "keys" | "sessions" | "jobs" | "schedulers" | "copied earlier" | "expired" | "listed"): undefined {
    this.#counts[what] += 1;
    if (performance.now() - this.#printedAtMs < PROGRESS_EVERY_MS) return;
    this.#printedAtMs = performance.now();
    console.error(`so far: ${this.totals()}`);
  }

  notCopied(what: string, reason: string): undefined {
    console.log(printable(`not copied: ${what}: ${reason}`));
    this.count("listed");
  }

  /** Lists something that was copied, but behaves differently in Aspen. */
  differs(what: string, how: string): void {
    console.log(printable(`differs: ${what}: ${how}`));
    this.count("listed");
  }

  totals(): string {
    return Object.entries(this.#counts)
      .map(([what, count]) => `${count} ${what}`)
      .join(", ");
  }
}
