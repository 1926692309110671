/**
 * The clock and the random numbers of the machine, on Node.js and in browsers.
 * @packageDocumentation
 */
export { createSystemClock, createSystemRandom } from "./system-environment.ts";
