import { expect, test, vi } from "vitest";
import { EarlySyncs } from "./early-syncs.ts";

const LONG_BYTES = 2 ** 30;

test("syncs do not overlap, and the failure of one is reported although later ones would succeed", async () => {
  const first = Promise.withResolvers<void>();
  const datasync = vi.fn<() => Promise<void>>().mockReturnValueOnce(first.promise).mockResolvedValue();
  const syncs = new EarlySyncs({ datasync });
  syncs.noteWritten(1);
  expect(datasync).toHaveBeenCalledTimes(0);
  syncs.noteWritten(LONG_BYTES);
  syncs.noteWritten(LONG_BYTES);
  expect(datasync).toHaveBeenCalledTimes(1);

  const finished = syncs.finish();
  first.reject(new Error("EIO"));
  await expect(finished).rejects.toThrow("EIO");
  expect(() => syncs.noteWritten(LONG_BYTES)).toThrow("EIO");
});
