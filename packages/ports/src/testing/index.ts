/**
 * The form of an acceptance suite, and a function that runs one without a test framework.
 * @packageDocumentation
 */
export { failingCases, type AcceptanceCase, type FailingCase } from "./acceptance-case.ts";
