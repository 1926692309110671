/** A lease outlasts every generated handler, so that renewals do not slow the tests. A kill revokes it. */
export const TTL_MS = 86_400_000;

/**
 * Keeps one process with a worker running. The process is killed or deployed at the given times, and is killed just before
 * or after some of its writes. The next process takes over in the same millisecond.
 *
 * @param work starts the worker of a new process, given its client
 * @param onStop is called with the client of a process that stops
 */
export function workWithStops({ world, random, stopTimes, work, onStop = () => undefined }) {
  let current;
  // After two crashes without an outcome between them, a job waits for an isolated run, which plain timers would not
  // do.
  let mayKill = true;
  const kill = async () => {
    const killed = current;
    mayKill = false;
    killed.client.pause();
    killed.client.cutOff();
    onStop(killed.client);
    start();
    if (killed.leaseId !== undefined) await world.store.write({ kind: "leaseRevoke", leaseId: killed.leaseId });
  };
  const deploy = () => {
    onStop(current.client);
    void current.worker.close({ timeoutMs: 0 });
    start();
  };
  const start = () => {
    const client = world.client();
    const own = (current = { client, worker: work(client) });
    client.intercept = async ({ command }, apply) => {
      const isFatal = own === current && command?.kind === "transaction" && random.below(12) === 0 && mayKill;
      const response = isFatal && random.below(2) === 0 ? undefined : await apply();
      if (command?.kind === "leaseGrant") own.leaseId = response.leaseId;
      if (isFatal) await kill();
      else if (own === current && response.succeeded && command.success.some(({ kind }) => kind === "append")) {
        mayKill = true;
      }
      return response;
    };
  };
  start();
  for (const atMs of stopTimes) {
    world.clock.setTimer(atMs, () => void (mayKill && random.below(3) > 0 ? kill() : deploy()));
  }
}
