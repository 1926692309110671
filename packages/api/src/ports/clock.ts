export type { CancelTimer, Clock } from "@aspenjs/runtime";
