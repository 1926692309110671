import type { PeerGate, PeerId } from "@aspenjs/ports";
import type { Logger } from "@aspenjs/runtime";

/**
 * Wraps a user's gate so that it fails closed. An `async` method returns a promise, which as a condition would admit
 * every peer. A method that throws would let any peer end the process, because it is called from the events of a socket.
 * Both count as a refusal. Only the first such failure is logged, because a peer could cause one with each frame.
 */
export function failingClosed(gate: PeerGate, logger: Logger): PeerGate {
  let hasLogged = false;
  const refuse = (error: unknown): false => {
    if (!hasLogged) logger.log("error", "the gate has failed, so the peer is refused", { error });
    hasLogged = true;
    return false;
  };
  const verdictOf = (answer: unknown): boolean => {
    if (typeof answer === "boolean") return answer;
    if (typeof (answer as Partial<PromiseLike<unknown>> | null | undefined)?.then !== "function") {
      return Boolean(answer);
    }
    void (answer as PromiseLike<unknown>).then(undefined, refuse);
    return refuse(new TypeError("a gate must return true or false, and cannot be async"));
  };
  return {
    mayConnect(peerId: PeerId): boolean {
      try {
        return verdictOf(gate.mayConnect(peerId));
      } catch (error) {
        return refuse(error);
      }
    },
    mayUse(peerId: PeerId, protocol: string): boolean {
      try {
        return verdictOf(gate.mayUse(peerId, protocol));
      } catch (error) {
        return refuse(error);
      }
    },
    heldBytesMax(peerId: PeerId): number | undefined {
      try {
        return gate.heldBytesMax?.(peerId);
      } catch (error) {
        refuse(error);
        return 0;
      }
    },
  };
}
