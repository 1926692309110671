/**
 * Makes a state machine with snapshots on disk from three methods.
 * @packageDocumentation
 */
export { openStateMachine } from "./open-state-machine.ts";

export type { ReplicatedState } from "../machine/command-machine.ts";
export type { OpenStateMachineOutcome, StateMachineOptions } from "./open-state-machine.ts";
