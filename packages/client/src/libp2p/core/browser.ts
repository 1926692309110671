/**
 * The client without locks, queues and the other primitives, in a page or a worker.
 * @packageDocumentation
 */
export { AspenError } from "@aspenjs/runtime";
export { connect } from "./connect-in-page.ts";

export type { CoreClient } from "../../aspen-client.ts";
