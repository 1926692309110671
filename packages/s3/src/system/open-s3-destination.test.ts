import { expect, test } from "vitest";
import { openS3Destination } from "./open-s3-destination.ts";

test.each([
  ["an unknown option, which would leave the backups at the top of the bucket", { bucket: "b", prefix: "shop" }],
  ["an empty name of the bucket", { bucket: "" }],
  ["a URL in place of the options", "s3://b/shop"],
])("openS3Destination rejects %s", async (_name, options) => {
  await expect(openS3Destination(options as never)).rejects.toMatchObject({ code: "invalid_request" });
});
