// Earlier releases exported these names from `@aspenjs/log-store/testing`.
export { /** @deprecated Use `@aspenjs/runtime/deterministic`. */ SeededRandom } from "@aspenjs/runtime/deterministic";
