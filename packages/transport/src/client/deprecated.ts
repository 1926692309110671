// Earlier releases exported these names from `@aspenjs/transport/client`.
export { /** @deprecated Use `@aspenjs/runtime/system`. */ createSystemClock } from "@aspenjs/runtime/system";
export { /** @deprecated Use `@aspenjs/runtime/system`. */ createSystemRandom } from "@aspenjs/runtime/system";
