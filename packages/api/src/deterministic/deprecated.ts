// Earlier releases exported these names from `@aspenjs/api/deterministic`.
export {
  /** @deprecated Use `@aspenjs/runtime/deterministic`. */ createVirtualClock,
  /** @deprecated Use `@aspenjs/runtime/deterministic`. */ NEVER,
  /** @deprecated Use `@aspenjs/runtime/deterministic`. */ ratio,
  /** @deprecated Use `@aspenjs/runtime/deterministic`. */ type Ratio,
  /** @deprecated Use `@aspenjs/runtime/deterministic`. */ SeededRandom,
  /** @deprecated Use `@aspenjs/runtime/deterministic`. */ type VirtualClock,
  /** @deprecated Use `@aspenjs/runtime/deterministic`. */ type VirtualClockOptions,
} from "@aspenjs/runtime/deterministic";
