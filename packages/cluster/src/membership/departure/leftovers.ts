import { AspenError } from "@aspenjs/runtime";
import type { ContentCensus } from "../changes/member-content.ts";

const KEYS_IN_MESSAGE_MAX = 5;

/**
 * Describes, for a warning, what the cluster still needs from this node's disk after a failed hand-over.
 * @param census an error if the state cannot be read, and `undefined` if the node has no content
 * @returns `undefined` if the cluster needs nothing of it
 */
export function leftoversText(
  isVoteNeeded: boolean,
  census: ContentCensus | AspenError | undefined,
): string | undefined {
  const parts = [...(isVoteNeeded ? ["a vote that the cluster needs for its majority"] : []), ...contentTexts(census)];
  return parts.length === 0 ? undefined : parts.join("; ");
}

function contentTexts(census: ContentCensus | AspenError | undefined): readonly string[] {
  if (census === undefined) return [];
  if (census instanceof AspenError) return [`large values and documents that could not be checked (${census.message})`];
  const { loneKeys, areDocumentsSent } = census;
  const named = loneKeys.slice(0, KEYS_IN_MESSAGE_MAX).map((key) => JSON.stringify(key));
  const more = loneKeys.length > named.length ? ` and ${loneKeys.length - named.length} more` : "";
  return [
    ...(named.length > 0 ? [`large values that may be on no other disk (${named.join(", ")}${more})`] : []),
    ...(areDocumentsSent ? [] : ["changes of documents that may be on no other disk"]),
  ];
}
