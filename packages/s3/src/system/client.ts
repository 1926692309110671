import { AspenError } from "@aspenjs/runtime";
import type { S3, S3ClientConfig } from "@aws-sdk/client-s3";
import type { FailureContext } from "../failure.ts";
import { ATTEMPTS_MAX } from "../limits.ts";
import { OWN_PREFIX, ownConnectionOf, secretsOf, variable, type OwnConnection } from "../variables.ts";
import { digestHeaders } from "./body-digests.ts";

export interface Sdk {
  readonly S3: typeof S3;
}

export interface Client extends FailureContext {
  readonly s3: S3;
  /** The URL of the service, if a variable or the profile names one. */
  readonly endpoint: string | undefined;
}

interface Connection extends Pick<Client, "endpoint" | "prefix"> {
  readonly config: S3ClientConfig;
}

/** AWS redirects from this region to that of the bucket, and services without regions accept it. */
const DEFAULT_REGION = "us-east-1";

/** The SDK takes each of these settings from the `AWS_*` variables or the profile, unless it is given. */
const UNSHARED = {
  authSchemePreference: [],
  defaultsMode: "legacy",
  disableS3ExpressSessionAuth: false,
  maxAttempts: ATTEMPTS_MAX,
  retryMode: "standard",
  useDualstackEndpoint: false,
  useFipsEndpoint: false,
  userAgentAppId: () => Promise.resolve(undefined),
} satisfies S3ClientConfig;

/**
 * Creates the SDK's client, with the settings that services other than AWS need.
 * @throws AspenError `invalid_request` for a wrong `ASPEN_S3_*` variable
 */
export async function createClient(sdk: Sdk, silenceMsMax: number): Promise<Client> {
  const own = ownConnectionOf(process.env);
  const { config, ...connection } = await (own === undefined ? sharedConnection(sdk) : ownConnection(sdk, own));
  const s3 = new sdk.S3({
    ...config,
    followRegionRedirects: true,
    // Not every service accepts the checksum headers of the SDK. Uploads carry their SHA-256 and MD5 instead.
    requestChecksumCalculation: "WHEN_REQUIRED",
    responseChecksumValidation: "WHEN_REQUIRED",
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
  return { ...connection, s3, secrets: secretsOf(process.env) };
}

async function sharedConnection(sdk: Sdk): Promise<Connection> {
  const { env } = process;
  // This client sends nothing. It tells what the SDK finds in the variables and the profile.
  const found = new sdk.S3({}).config;
  const endpoint = await found.serviceConfiguredEndpoint?.();
  let region: Promise<string> | undefined;
  // The SDK throws if it finds no region.
  const findRegion = (): Promise<string> => (region ??= found.region().catch(() => DEFAULT_REGION));
  const config = {
    region: variable(env, "AWS_REGION") ?? variable(env, "AWS_DEFAULT_REGION") ?? findRegion,
    // A name such as `bucket.minio` does not resolve, so the bucket goes into the path.
    forcePathStyle: endpoint !== undefined && variable(env, "AWS_S3_FORCE_PATH_STYLE") !== "false",
    ...(variable(env, "AWS_MAX_ATTEMPTS") === undefined && { maxAttempts: ATTEMPTS_MAX }),
  };
  return { config, endpoint, prefix: "AWS_" };
}

async function ownConnection(sdk: Sdk, own: OwnConnection): Promise<Connection> {
  const { credentials, endpoint, region = DEFAULT_REGION, isPathStyle } = own;
  if (endpoint === undefined && (await new sdk.S3(UNSHARED).config.serviceConfiguredEndpoint?.()) !== undefined) {
    // Either that service or AWS could be meant, and neither may get the credentials of the other.
    const problem = "backups have their own credentials, so they do not use the endpoint of the application";
    const remedy = `set ${OWN_PREFIX}ENDPOINT_URL, which for AWS is https://s3.REGION.amazonaws.com`;
    throw new AspenError("invalid_request", `${problem}; ${remedy}`);
  }
  const place = endpoint === undefined ? { ignoreConfiguredEndpointUrls: true } : { endpoint };
  const config = { ...UNSHARED, ...place, credentials, region, forcePathStyle: isPathStyle };
  return { config, endpoint, prefix: OWN_PREFIX };
}
