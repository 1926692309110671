import type { SnapshotContents, SnapshotReader } from "@aspenjs/ports";

/** Yields all leases of a snapshot in the order of their ids, in pages of up to `leasesMax`. */
export async function* leasePagesOf(
  reader: SnapshotReader,
  leasesMax: number,
): AsyncGenerator<SnapshotContents["leases"]> {
  const { leases } = reader.contents;
  let after = 0;
  for (let at = 0; ; at += leasesMax) {
    const page = (await reader.leasesAfter?.(after, leasesMax)) ?? leases.slice(at, at + leasesMax);
    const last = page.at(-1);
    if (last === undefined) return;
    yield page;
    after = last.leaseId;
  }
}
