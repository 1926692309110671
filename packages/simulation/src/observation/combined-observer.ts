import type { ClusterObserver } from "./cluster-observer.ts";

export type ObserverMethods = Required<Omit<ClusterObserver, "name">>;

/**
 * Forwards every event to all observers. An error that an observer throws is a violation, not an error of the cluster.
 */
export function combineObservers(
  observers: readonly ClusterObserver[],
  onViolation: (checker: string, error: unknown) => void,
): ObserverMethods {
  const forward = <Name extends keyof ObserverMethods>(name: Name): ObserverMethods[Name] => {
    // The observers are filtered once, because most have few of the methods and some events are very frequent.
    const listening = observers.filter((observer) => observer[name] !== undefined);
    return (...event: readonly unknown[]): void => {
      for (const observer of listening) {
        try {
          (observer[name] as ((...event: readonly unknown[]) => void) | undefined)?.call(observer, ...event);
        } catch (error) {
          onViolation(observer.name, error);
        }
      }
    };
  };
  return {
    onStarted: forward("onStarted"),
    onRole: forward("onRole"),
    onLogWrite: forward("onLogWrite"),
    onLogDurable: forward("onLogDurable"),
    onLogReset: forward("onLogReset"),
    onMembership: forward("onMembership"),
    onApplied: forward("onApplied"),
    onMessage: forward("onMessage"),
    onSnapshotInstalled: forward("onSnapshotInstalled"),
    onLost: forward("onLost"),
    onCall: forward("onCall"),
    onLockHolding: forward("onLockHolding"),
    onLeaseLost: forward("onLeaseLost"),
    onWatchStarted: forward("onWatchStarted"),
    onWatchDelivery: forward("onWatchDelivery"),
    onWatchLagged: forward("onWatchLagged"),
    onLogDelivery: forward("onLogDelivery"),
    onLogLagged: forward("onLogLagged"),
  };
}
