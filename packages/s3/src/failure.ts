import { AspenError, type ErrorCode } from "@aspenjs/api";

/** The IAM action that a request needs. */
export type Action =
  | "ListBucket"
  | "GetObject"
  | "PutObject"
  | "DeleteObject"
  | "ListBucketMultipartUploads"
  | "AbortMultipartUpload";

/** An error of the SDK. For an answer of the service, its name is the error code of S3. */
interface SdkError extends Error {
  readonly code?: string;
  readonly $metadata?: { readonly httpStatusCode?: number };
}

const CREDENTIAL_CODES = [
  "CredentialsProviderError",
  "InvalidAccessKeyId",
  "SignatureDoesNotMatch",
  "ExpiredToken",
  "InvalidToken",
  "TokenRefreshRequired",
];
const REGION_CODES = ["AuthorizationHeaderMalformed", "PermanentRedirect", "InvalidRegion", "InvalidRegionName"];
/** AWS has no code for a full bucket. Ceph and MinIO send these, with the status 403, 400 or 507. */
const FULL_CODES = ["QuotaExceeded", "XMinioAdminBucketQuotaExceeded", "XMinioStorageFull"];

/**
 * Explains a failed request. The SDK's error is not kept as the cause, because S3 repeats the session token in some
 * answers, and causes reach logs.
 */
export function failureOf(error: unknown, action: Action, place: string): AspenError {
  const { name, message, code: systemCode, $metadata } = error as SdkError;
  const status = $metadata?.httpStatusCode;
  const [code, remedy] = diagnose(name, status, action);
  const label = [status, systemCode ?? name].join(" ").trim();
  return new AspenError(code, `${action} failed for ${place} (${label}: ${message.split("\n")[0]}); ${remedy}`);
}

function diagnose(name: string, status: number | undefined, action: Action): [ErrorCode, remedy: string] {
  if (FULL_CODES.includes(name) || status === 507) return ["disk_full", "make room there, or keep fewer backups"];
  if (name === "NoSuchBucket") return ["unavailable", "create the bucket, or correct its name"];
  if (name === "NoSuchUpload") return ["unavailable", "the upload has ended in the meantime, so try again"];
  if (name === "InvalidObjectState") return ["unavailable", "restore the object from its archive storage class"];
  if (name === "RequestTimeTooSkewed") return ["unavailable", "set the clock of this machine"];
  if (REGION_CODES.includes(name)) return ["unavailable", "set AWS_REGION to the region of the bucket"];
  if (CREDENTIAL_CODES.includes(name) || status === 401) {
    return ["forbidden", "check AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or the role of this process"];
  }
  if (status === 403) return ["forbidden", `check that the bucket exists, and that the credentials allow s3:${action}`];
  if (status !== undefined && (status >= 500 || status === 429)) {
    return ["unavailable", "if this lasts, check the health and the free space of the service"];
  }
  return ["unavailable", "check the network, AWS_ENDPOINT_URL and AWS_REGION"];
}

/** Returns `undefined` if the request fails with this error code of S3. */
export async function unlessCode<Answer>(code: string, request: Promise<Answer>): Promise<Answer | undefined> {
  try {
    return await request;
  } catch (error) {
    if ((error as SdkError).name === code) return undefined;
    throw error;
  }
}
