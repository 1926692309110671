// For the other packages of Aspen. Any release may change or remove these names.
// This entry is separate so that a page which only adds jobs does not download the code of steps.
export { messageOf } from "./message.ts";
