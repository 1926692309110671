/**
 * Documents in memory, for tests, simulations and short-lived applications.
 * @packageDocumentation
 */
export { createMemoryDocument } from "./create-memory-document.ts";
