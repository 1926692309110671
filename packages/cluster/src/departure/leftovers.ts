import type { ContentCensus } from "../membership/member-content.ts";

const KEYS_IN_MESSAGE_MAX = 5;

/** What a node takes with it after a failed hand-over, in words. `undefined`: nothing that the cluster needs. */
export function leftoversText({
  isVoteNeeded,
  loneKeys = [],
  areDocumentsSent = true,
}: Partial<ContentCensus> & { readonly isVoteNeeded: boolean }): string | undefined {
  const named = loneKeys.slice(0, KEYS_IN_MESSAGE_MAX).map((key) => JSON.stringify(key));
  const more = loneKeys.length > named.length ? ` and ${loneKeys.length - named.length} more` : "";
  const parts = [
    ...(isVoteNeeded ? ["a vote that the cluster needs for its majority"] : []),
    ...(named.length > 0 ? [`large values that no member that stays has confirmed (${named.join(", ")}${more})`] : []),
    ...(areDocumentsSent ? [] : ["changes of documents that may be on no other disk"]),
  ];
  return parts.length === 0 ? undefined : parts.join("; ");
}
