export type { QueuePlace as Turn } from "./queue-place.ts";
