import type { S3 } from "@aws-sdk/client-s3";
import { ATTEMPTS_MAX } from "../limits.ts";
import { digestHeaders } from "./body-digests.ts";

export interface Sdk {
  readonly S3: typeof S3;
}

export interface Client {
  readonly s3: S3;
  /** The URL of the service, if a variable or the profile names one. */
  readonly endpoint: string | undefined;
}

/** AWS redirects from this region to that of the bucket, and services without regions accept it. */
const DEFAULT_REGION = "us-east-1";

/** Creates the SDK's client, with the settings that services other than AWS need. */
export async function createClient(sdk: Sdk, silenceMsMax: number): Promise<Client> {
  // This client sends nothing. It tells what the SDK finds in the variables and the profile.
  const { config } = new sdk.S3({});
  const endpoint = await config.serviceConfiguredEndpoint?.();
  let region: Promise<string> | undefined;
  // The SDK throws if it finds no region.
  const findRegion = (): Promise<string> => (region ??= config.region().catch(() => DEFAULT_REGION));
  const s3 = new sdk.S3({
    region: variable("AWS_REGION") ?? variable("AWS_DEFAULT_REGION") ?? findRegion,
    followRegionRedirects: true,
    // A name such as `bucket.minio` does not resolve, so the bucket goes into the path.
    forcePathStyle: endpoint !== undefined && variable("AWS_S3_FORCE_PATH_STYLE") !== "false",
    // Not every service accepts the checksum headers of the SDK. Uploads carry their SHA-256 and MD5 instead.
    requestChecksumCalculation: "WHEN_REQUIRED",
    responseChecksumValidation: "WHEN_REQUIRED",
    ...(variable("AWS_MAX_ATTEMPTS") === undefined && { maxAttempts: ATTEMPTS_MAX }),
    requestHandler: { connectionTimeout: silenceMsMax, socketTimeout: silenceMsMax },
  });
  s3.middlewareStack.add(
    (next) => async (call) => {
      const { body, headers } = call.request as { readonly body?: unknown; readonly headers: object };
      if (body instanceof Uint8Array) Object.assign(headers, await digestHeaders(body));
      return next(call);
    },
    { step: "build" },
  );
  return { s3, endpoint };
}

/** An empty variable counts as missing, because Compose passes on a missing one as empty. */
function variable(name: string): string | undefined {
  return process.env[name] === "" ? undefined : process.env[name];
}
