/**
 * Globals for the library's chunks, which esbuild's option `inject` provides. Jest's fake timers also hold back microtasks,
 * `setImmediate` and `nextTick`, so a client would never send a call. The chunks therefore use the real functions.
 */
const mainRealm = process.getBuiltinModule("node:vm").runInThisContext("globalThis") as typeof globalThis;
export const queueMicrotask = mainRealm.queueMicrotask.bind(mainRealm);
// Turbopack would take these exports for `undefined` if a destructuring assignment set them.
const timers = process.getBuiltinModule("node:timers");
export const setImmediate = timers.setImmediate;
export const clearImmediate = timers.clearImmediate;
const nextTick = mainRealm.process.nextTick.bind(mainRealm.process);
export { nextTick as "process.nextTick" };
