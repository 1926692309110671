export { logStore } from "./sqlite-log.ts";
export { transport } from "./unix-transport.ts";
