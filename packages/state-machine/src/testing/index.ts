/**
 * The acceptance suite of the key-value state machine, for any test framework, and a writer of logs for tests.
 * @packageDocumentation
 */
export { LogScript } from "./log-script.ts";
export { stateMachineCases } from "./state-machine-cases.ts";

export type { StateMachineReplica, StateMachineSubject } from "./state-machine-subject.ts";
