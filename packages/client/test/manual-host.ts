/** A process for a lazy client, which the test tells when it has run out of work. */
export function createManualHost(backgroundClock) {
  const host = {
    backgroundClock,
    isKeptAlive: false,
    /** The callback of each attachment that has not ended. */
    attached: new Set(),
    warnings: [],
    attach(onOutOfWork) {
      host.attached.add(onOutOfWork);
      const keepAlive = (isKept) => void (host.isKeptAlive = isKept);
      return { keepAlive, detach: () => (host.attached.delete(onOutOfWork), keepAlive(false)) };
    },
    warn: (error) => void host.warnings.push(error),
    runOutOfWork() {
      for (const onOutOfWork of host.attached) onOutOfWork();
      return backgroundClock.advance(0);
    },
  };
  return host;
}
