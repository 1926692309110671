// Earlier releases exported these names from `@aspenjs/transport`.
export { /** @deprecated Internal. */ RELAY_PROTOCOL } from "./relay.ts";
export { /** @deprecated Internal. */ RELAYED_PROTOCOL } from "./relay.ts";
