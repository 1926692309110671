/**
 * The client without locks, queues and the other primitives, in a page or a worker.
 * @packageDocumentation
 */
export * from "@aspenjs/client/core";
