// For the other packages of Aspen. Any release may change or remove these names.
export { createCallingPageTransport as createCallingTransport } from "../websocket/create-page-transport.ts";
