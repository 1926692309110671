import { AspenError } from "@aspenjs/api";
import type { Handlers } from "../clients/request-handlers.ts";
import type { LargeValues } from "./large-values.ts";

/** @param largeValues without it the node refuses these requests */
export function blobHandlers(largeValues: LargeValues | undefined): Handlers<"blobs"> {
  const blobs = (): LargeValues => {
    if (largeValues === undefined) throw new AspenError("unsupported", "this node stores no blobs");
    return largeValues;
  };
  return {
    listBlobs: (request, { ticket }) => blobs().list(request, ticket),
    blobStatus: ({ hash }, { ticket }) => blobs().status(hash, ticket),
    deleteBlob: ({ hash }) => blobs().delete(hash),
    collectBlobs: ({ isDryRun }) => blobs().collect(isDryRun),
    verifyBlobs: ({ isStarting }) => blobs().verify(isStarting),
  };
}
