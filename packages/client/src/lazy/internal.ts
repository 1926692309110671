// For the other packages of Aspen. Any release may change or remove these names.
export { processHost } from "../system/process-host.ts";
export { writeFileOnDemand } from "../system/write-file.ts";
export { createLazyClient, defineStartedProperty, type StartContext } from "./lazy-client.ts";
