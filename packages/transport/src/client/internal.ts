// For the other packages of Aspen. Any release may change or remove these names.
export { createClientTransport as createCallingTransport } from "./create-client-transport.ts";
