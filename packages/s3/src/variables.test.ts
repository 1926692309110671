import { expect, test } from "vitest";
import { ownConnectionOf } from "./variables.ts";

const OWN = { ASPEN_S3_ACCESS_KEY_ID: "id", ASPEN_S3_SECRET_ACCESS_KEY: "secret" };
const ENDPOINT = { ASPEN_S3_ENDPOINT_URL: "http://localhost:9000" };

test.for([
  [{}, false],
  [{ ...ENDPOINT, AWS_S3_FORCE_PATH_STYLE: "false" }, true],
  [{ ...ENDPOINT, ASPEN_S3_FORCE_PATH_STYLE: "true" }, true],
  [{ ...ENDPOINT, ASPEN_S3_FORCE_PATH_STYLE: "false" }, false],
] as const)("with %j, the bucket is in the path: %s", ([variables, isPathStyle]) => {
  expect(ownConnectionOf({ ...OWN, ...variables })).toMatchObject({ isPathStyle });
});
