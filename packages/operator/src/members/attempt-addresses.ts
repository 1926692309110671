import { isWebSocketAddress } from "@aspenjs/ports/internal";
import type { Clock } from "@aspenjs/runtime";

/**
 * Tries all addresses of a member at once, except that WebSockets, which need libp2p, wait until the others have failed
 * or half of the deadline has passed.
 * @returns one promise for each address. If a WebSocket address is not needed, its promise resolves with the first
 * response
 */
export function attemptAddresses<Answer>(
  {
    addresses,
    clock,
    deadlineMs,
  }: { addresses: readonly string[]; clock: Pick<Clock, "setTimer">; deadlineMs: number },
  attempt: (address: string, deadlineMs: number) => Promise<Answer>,
): Promise<Answer>[] {
  const webSockets = addresses.filter(isWebSocketAddress);
  if (webSockets.length === 0 || webSockets.length === addresses.length) {
    return addresses.map((address) => attempt(address, deadlineMs));
  }
  const attempts = addresses.filter((one) => !isWebSocketAddress(one)).map((one) => attempt(one, deadlineMs));
  const halfMs = Math.ceil(deadlineMs / 2);
  const isNeeded = Promise.withResolvers<boolean>();
  const cancelTimer = clock.setTimer(halfMs, () => isNeeded.resolve(true));
  const first = Promise.any(attempts);
  first
    .finally(cancelTimer)
    .then(() => isNeeded.resolve(false))
    .catch(() => isNeeded.resolve(true));
  return [...attempts, ...webSockets.map(async (one) => ((await isNeeded.promise) ? attempt(one, halfMs) : first))];
}
