// Earlier releases exported these names from `@aspenjs/transport/testing`.
export {
  /** @deprecated Use `@aspenjs/runtime/deterministic`. */ createVirtualClock,
  /** @deprecated Use `@aspenjs/runtime/deterministic`. */ type VirtualClock,
  /** @deprecated Use `@aspenjs/runtime/deterministic`. */ type VirtualClockOptions,
} from "@aspenjs/runtime/deterministic";
