/**
 * The clock and the random numbers of the machine, for programs on Node.js.
 * @packageDocumentation
 */
export { createSystemClock, createSystemRandom } from "./system-environment.ts";
