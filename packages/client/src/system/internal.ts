// For the other packages of Aspen. Any release may change or remove these names.
export { connectToDirectory, ticketOfDirectory } from "./connect-to-directory.ts";
