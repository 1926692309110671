/**
 * The client without locks, queues and the other primitives, for applications whose bundle must be small.
 * @packageDocumentation
 */
export * from "@aspenjs/client/core";
