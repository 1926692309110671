// For the other packages of Aspen. Any release may change or remove these names.
export { CoordinationReader, SCRAPE_WAIT_MS } from "./coordination-reader.ts";
