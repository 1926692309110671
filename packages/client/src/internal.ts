// For the other packages of Aspen. Any release may change or remove these names.
export type { CoreClient } from "./aspen-client.ts";
export { createCoreClient } from "./connect-client.ts";
export { withPrimitives } from "./with-primitives.ts";
export type { KeyCache } from "./reads/key-cache.ts";
