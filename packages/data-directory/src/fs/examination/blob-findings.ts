import type { BlobStoreExamination } from "@aspenjs/blobs/fs";
import type { Finding } from "./finding.ts";

/** The most hashes of damaged blobs that one finding lists. */
const HASHES_MAX = 10;

export function blobFindings(path: string, blobs: BlobStoreExamination): readonly Finding[] {
  switch (blobs.kind) {
    case "missing":
      return [];
    case "examined": {
      const { damaged } = blobs;
      if (damaged.length === 0) return [];
      const hashes = damaged.slice(0, HASHES_MAX);
      return [{ severity: "damage", kind: "blobsDamaged", path, count: damaged.length, hashes }];
    }
    case "unreadable":
      return [{ severity: "damage", kind: "blobCatalogDamaged", path, problem: blobs.problem }];
    case "noRoom": {
      const { neededBytes, availableBytes } = blobs;
      return [{ severity: "omission", kind: "noRoomForCopy", path, neededBytes, availableBytes }];
    }
  }
}
