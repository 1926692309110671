export { createVirtualClock, type VirtualClock } from "@aspenjs/runtime/deterministic";
