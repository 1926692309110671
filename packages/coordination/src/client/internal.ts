// For the other packages of Aspen. Any release may change or remove these names.
export { clientPrimitives } from "../coordination.ts";
