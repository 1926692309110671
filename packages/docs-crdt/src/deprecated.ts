// Earlier releases exported these names from `@aspenjs/docs-crdt`.
export { /** @deprecated Internal. */ coveringPrefixes } from "./document/scope.ts";
export type { /** @deprecated Internal. */ ChangesBounds } from "./document/visible-changes.ts";
export { /** @deprecated Internal. */ visibleChanges } from "./document/visible-changes.ts";
export type { /** @deprecated Internal. */ VisibleChanges } from "./document/visible-changes.ts";
export { /** @deprecated Internal. */ visibleValue } from "./document/visible-changes.ts";
export type { /** @deprecated Internal. */ GossipVerdict } from "./ports/entry-gossip.ts";
