// For the other packages of Aspen. Any release may change or remove these names.
export { faultError } from "./fault-error.ts";
export { limits, LOG_RETENTION_DEFAULTS } from "./limits.ts";
export { FOUNDING_LEARNED } from "./node-identity.ts";
