import { formatDuration } from "@aspenjs/operator/internal";
import { limits } from "../limits.ts";
import type { Host } from "../terminal/host.ts";

const CLEAR_LINE = "\r\u001b[2K";

/** The progress of a command on standard error: redrawn in place on a terminal, a new line every few seconds elsewhere. */
export class StatusLine {
  readonly #host: Host;
  /** Returns the text of the line, given the width of the terminal if there is one. Empty text is not printed. */
  readonly #render: (columns: number | undefined) => string;
  readonly #timer: NodeJS.Timeout;

  constructor(host: Host, render: (columns: number | undefined) => string) {
    this.#host = host;
    this.#render = render;
    const { isTty } = host.terminal.errors;
    this.#timer = setInterval(() => this.#draw(), isTty ? limits.progressRedrawMs : limits.progressLineMs);
  }

  end(): void {
    clearInterval(this.#timer);
    if (this.#host.terminal.errors.isTty) void this.#host.terminal.errors.write(CLEAR_LINE);
  }

  [Symbol.dispose](): void {
    this.end();
  }

  #draw(): void {
    const { errors } = this.#host.terminal;
    const text = this.#render(errors.isTty ? errors.columns : undefined);
    if (text === "") return;
    void errors.write(errors.isTty ? `${CLEAR_LINE}${text.slice(0, errors.columns - 1)}` : `${text}\n`);
  }
}

/** Shows the current step of a command and the time since its start. */
export class StepStatus {
  readonly #line: StatusLine;
  #step = "";

  constructor(host: Host) {
    const startedAtMs = host.nowMs();
    this.#line = new StatusLine(host, () =>
      this.#step === "" ? "" : `${this.#step}, ${formatDuration(host.nowMs() - startedAtMs)}`,
    );
  }

  show(step: string): void {
    this.#step = step;
  }

  end(): void {
    this.#line.end();
  }
}
