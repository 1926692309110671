import { SegmentFile } from "./segment-file.ts";
import type { ReadSegment } from "./segment-log.ts";

/** Opens the files of all segments. If one fails, it closes the others again. @throws Error with the system's code */
export async function openSegments(
  found: readonly ReadSegment[],
  isReadOnly: boolean,
): Promise<readonly SegmentFile[]> {
  const segments: SegmentFile[] = [];
  try {
    for (const { path, position, byteLength } of found) {
      segments.push(await SegmentFile.open(path, position, byteLength, isReadOnly));
    }
    return segments;
  } catch (error) {
    for (const segment of segments) await segment.close();
    throw error;
  }
}
