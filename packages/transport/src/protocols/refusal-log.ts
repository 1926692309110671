import type { Clock, ErrorCode, LogFields, Logger, PeerId } from "@aspenjs/api";
import { limitedLogger } from "@aspenjs/runtime/internal";

/** Logs each refusal of a peer's connection or frame, with a limited number of lines per second of each kind. */
export class RefusalLog {
  readonly #logger: Logger;

  constructor(clock: Clock, logger: Logger, linesPerSecondMax: number) {
    const kindOf = (_message: string, { what, code }: LogFields): string => `${String(what)} ${String(code)}`;
    this.#logger = limitedLogger({ logger, clock, linesPerSecondMax, kindOf });
  }

  refused(peerId: PeerId, what: string, code: ErrorCode, protocol?: string): void {
    this.#logger.log("warn", "refused", { peerId, what, code, ...(protocol !== undefined && { protocol }) });
  }
}
