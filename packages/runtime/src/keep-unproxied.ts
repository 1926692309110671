/**
 * Marks an object or a prototype as Vue's `markRaw` does. Otherwise `ref` and `reactive` wrap it in a proxy, through which
 * private fields cannot be read.
 */
export function keepUnproxied<Target extends object>(target: Target): Target {
  return Object.defineProperty(target, "__v_skip", { value: true, configurable: true });
}
