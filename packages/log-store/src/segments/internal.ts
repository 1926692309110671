// For the other packages of Aspen. Any release may change or remove these names.
export { salvageSegments } from "./salvage-segments.ts";
export { hasSegmentLog } from "./open-segment-log-store.ts";
