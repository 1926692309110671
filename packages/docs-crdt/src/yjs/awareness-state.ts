import { limits } from "../limits.ts";

/**
 * Parses an awareness state from JSON. Returns `undefined` unless it is an object that is shallow enough for editors to
 * compare without overflowing the stack.
 */
export function parseAwarenessState(text: string): object | undefined {
  let state: unknown;
  try {
    state = JSON.parse(text);
  } catch {
    return undefined;
  }
  if (typeof state !== "object" || state === null || Array.isArray(state)) return undefined;
  return hasDepth(state, limits.presenceStateDepthMax) ? state : undefined;
}

function hasDepth(value: unknown, depthMax: number): boolean {
  if (typeof value !== "object" || value === null) return true;
  return depthMax > 0 && Object.values(value).every((inner) => hasDepth(inner, depthMax - 1));
}
