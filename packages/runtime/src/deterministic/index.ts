/**
 * A clock and a random number generator for tests and simulations that must run the same way every time.
 * @packageDocumentation
 */
export { NEVER, ratio, SeededRandom, type Ratio } from "./seeded-random.ts";
export { createVirtualClock, type VirtualClock, type VirtualClockOptions } from "./virtual-clock.ts";
