/**
 * A hook at places where a simulation can force a rare case, such as a lost answer or a slice of one entry. The build
 * removes these places from published packages: it replaces the hook by `undefined` and drops the dead branches.
 */
export type FaultPointHook = (name: string) => boolean;

declare global {
  /** Set only by simulations, during a run. */
  var aspenFaultPoint: FaultPointHook | undefined;
}
