/** The former place of `@aspenjs/runtime/deterministic`. */
export {
  NEVER,
  ratio,
  SeededRandom,
  type Ratio,
  createVirtualClock,
  type VirtualClock,
  type VirtualClockOptions,
} from "@aspenjs/runtime/deterministic";
