import type { PeerId } from "@aspenjs/ports";
import type { Clock, ErrorCode, LogFields, Logger } from "@aspenjs/runtime";
import { limitedLogger } from "@aspenjs/runtime/internal";

/** Logs each refusal of a peer's connection or frame, with a limited number of lines per second of each kind. */
export class RefusalLog {
  readonly #logger: Logger;
  readonly #isAuthenticating: (peerId: PeerId) => boolean;

  constructor(
    clock: Clock,
    logger: Logger,
    linesPerSecondMax: number,
    isAuthenticating = (_peerId: PeerId): boolean => false,
  ) {
    this.#isAuthenticating = isAuthenticating;
    const kindOf = (message: string, { what, code }: LogFields): string => `${message} ${String(what)} ${String(code)}`;
    this.#logger = limitedLogger({ logger, clock, linesPerSecondMax, kindOf });
  }

  refused(peerId: PeerId, what: string, code: ErrorCode, protocol?: string): void {
    // A peer may start sending before its authentication is complete, so such a refusal deserves no warning. A failed
    // authentication is logged separately.
    const isEarly = code === "forbidden" && protocol !== undefined && this.#isAuthenticating(peerId);
    this.#logger.log(isEarly ? "debug" : "warn", isEarly ? "not admitted yet" : "refused", {
      peerId,
      what,
      code,
      ...(protocol !== undefined && { protocol }),
    });
  }
}
