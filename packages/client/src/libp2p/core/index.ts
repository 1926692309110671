/**
 * The client without locks, queues and the other primitives, for applications whose bundle must be small.
 * @packageDocumentation
 */
export { AspenError } from "@aspenjs/runtime";
export { connect } from "./connect.ts";

export type { CoreClient } from "../../aspen-client.ts";
