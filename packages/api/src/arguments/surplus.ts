/** JavaScript drops an argument for which a function has no parameter, although its caller expects an effect of it. */
import { AspenError } from "@aspenjs/runtime";
import { keepUnproxied } from "@aspenjs/runtime/internal";

type Counts<Target> = { readonly [Name in keyof Target]?: number };
type Method = (this: unknown, ...given: unknown[]) => unknown;

/** @throws AspenError `invalid_request` */
export function assertNoSurplus(name: string, count: number, given: ArrayLike<unknown>, receiver?: unknown): void {
  if (given.length <= count || isCallback(given, receiver)) return;
  const position = Array.from(given).findIndex((value, index) => index >= count && (value ?? undefined) !== undefined);
  if (position < 0) return;
  const message = `${name} takes at most ${count} argument${count === 1 ? "" : "s"}, and would ignore argument ${position + 1}`;
  throw new AspenError("invalid_request", message, { details: { outcome: "not_applied" } });
}

/** As in `names.map(aspen.counter)` and `Array.from(names, aspen.counter)`, which pass more than the program has written. */
function isCallback(given: ArrayLike<unknown>, receiver: unknown): boolean {
  const [value, key, all] = Array.from(given);
  if (given.length === 2) return receiver === undefined && typeof key === "number";
  return Array.isArray(all) ? all[key as number] === value : (all instanceof Map || all instanceof Set) && all.has(key);
}

/**
 * Replaces methods of an object or a prototype by ones that refuse more arguments than these. Leave out methods like `close`,
 * which programs use as listeners. It includes `keepUnproxied`.
 * @param rejecting the methods that return a promise
 * @param throwing the others
 */
export function limitArguments<Target extends object>(
  target: Target,
  rejecting: NoInfer<Counts<Target>>,
  throwing: NoInfer<Counts<Target>> = {},
): Target {
  const methods = target as Record<string, Method>;
  for (const [name, count] of Object.entries({ ...rejecting, ...throwing }) as [string, number][]) {
    const method = methods[name];
    const value: Method = function (...given) {
      try {
        assertNoSurplus(name, count, given, this);
      } catch (error) {
        if (name in throwing) throw error;
        const refusal = Promise.reject(error);
        // `scan` and `watch` are also used in `for await`.
        return Object.assign(refusal, { [Symbol.asyncIterator]: () => ({ next: () => refusal }) });
      }
      return method?.apply(this, given);
    };
    Object.defineProperty(target, name, { value, writable: true, configurable: true });
  }
  return keepUnproxied(target);
}

export const STORE_ARGUMENTS = {
  write: 2,
  get: 2,
  getMulti: 2,
  scan: 2,
  watch: 2,
  keepLeaseAlive: 2,
  getLease: 2,
  listLeases: 2,
};
