import type { OutputStream } from "../../terminal/host.ts";

/** The output of `aspen up`: lines that stay, and a status below them. */
export interface Display {
  line(text: string): void;
  /** Replaces the previous status. */
  status(text: string): void;
  /** Stops redrawing the status, and leaves the last one on the screen. */
  end(): void;
}

/** Redraws the status in place, below all lines. */
export class TerminalDisplay implements Display {
  readonly #output: OutputStream;
  #status = "";

  constructor(output: OutputStream) {
    this.#output = output;
  }

  line(text: string): void {
    this.#output.show(`${this.#erasure()}${text}\n${this.#status}`);
  }

  status(text: string): void {
    const next = `${text}\n`;
    if (next === this.#status) return;
    const erasure = this.#erasure();
    this.#status = next;
    this.#output.show(`${erasure}${next}`);
  }

  end(): void {
    this.#status = "";
  }

  /**
   * Returns the escape sequence that moves the cursor to the first line of the status and clears the screen from there.
   */
  #erasure(): string {
    const lines = this.#status.split("\n").length - 1;
    return lines === 0 ? "" : `\u001b[${lines}A\r\u001b[0J`;
  }
}

/** A display for files, pipes and narrow terminals, which prints the lines and omits the status. */
export class PlainDisplay implements Display {
  readonly #output: OutputStream;

  constructor(output: OutputStream) {
    this.#output = output;
  }

  line(text: string): void {
    this.#output.show(`${text}\n`);
  }

  status(): void {}

  end(): void {}
}
