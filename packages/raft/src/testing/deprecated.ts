// Earlier releases exported these names from `@aspenjs/raft/testing`.
export { /** @deprecated Internal. */ nodeRecord } from "./scenario-cluster.ts";
export { /** @deprecated Internal. */ effectText } from "./scenario-text.ts";
export { /** @deprecated Internal. */ entryText } from "./scenario-text.ts";
export { /** @deprecated Internal. */ logIdText } from "./scenario-text.ts";
export { /** @deprecated Internal. */ membershipText } from "./scenario-text.ts";
export { /** @deprecated Internal. */ messageText } from "./scenario-text.ts";
export { /** @deprecated Internal. */ viewText } from "./scenario-text.ts";
