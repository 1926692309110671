/**
 * A module for NestJS that provides the client and queues, and runs processor classes.
 * @packageDocumentation
 */
export { ASPEN_CLIENT, getQueueToken, InjectAspen, InjectQueue, JOB_REF, type JobRef } from "./injection.ts";
export { AspenModule } from "./module.ts";
export type { AspenModuleOptions, AsyncOptions, RegisterQueueOptions } from "./options.ts";
export { OnWorkerEvent, Processor, WorkerHost, type ProcessorOptions, type WorkerEvent } from "./processor.ts";
export { AspenWorkers } from "./workers.ts";
