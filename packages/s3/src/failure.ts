import { AspenError, type ErrorCode } from "@aspenjs/runtime";
import { OWN_PREFIX } from "./variables.ts";

/** The IAM action that a request needs. */
export type Action =
  | "ListBucket"
  | "GetObject"
  | "PutObject"
  | "DeleteObject"
  | "ListBucketMultipartUploads"
  | "AbortMultipartUpload";

/** What a message about a failure needs to know of the connection. */
export interface FailureContext {
  /** Which environment variables configure the connection, so that a message can name the one to correct. */
  readonly prefix: "AWS_" | typeof OWN_PREFIX;
  /** The credentials, which the message of a service may repeat. */
  readonly secrets: readonly string[];
}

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
/** A service answers an upload with these if it lacks the kind of encryption, or demands another. */
const ENCRYPTION_CODES = ["InvalidArgument", "InvalidEncryptionAlgorithmError", "InvalidRequest", "NotImplemented"];
const ENCRYPTION_VARIABLES = `${OWN_PREFIX}SSE and ${OWN_PREFIX}SSE_KMS_KEY_ID`;

/**
 * Explains a failed request. The SDK's error is not kept as the cause, because S3 repeats the session token in some
 * answers, and causes reach logs.
 */
export function failureOf(error: unknown, action: Action, place: string, context: FailureContext): AspenError {
  const { name, message, code: systemCode, $metadata } = error as SdkError;
  const status = $metadata?.httpStatusCode;
  const [code, remedy] = diagnose(name, status, action, context);
  const label = [status, systemCode ?? name].join(" ").trim();
  const reason = context.secrets.reduce((text, secret) => text.replaceAll(secret, "***"), message).split("\n")[0];
  return new AspenError(code, `${action} failed for ${place} (${label}: ${reason}); ${remedy}`);
}

function diagnose(
  name: string,
  status: number | undefined,
  action: Action,
  { prefix }: FailureContext,
): [ErrorCode, remedy: string] {
  if (FULL_CODES.includes(name) || status === 507) return ["disk_full", "make room there, or keep fewer backups"];
  if (name === "NoSuchBucket") return ["unavailable", "create the bucket, or correct its name"];
  if (name === "NoSuchUpload") return ["unavailable", "the upload has ended in the meantime, so try again"];
  if (name === "InvalidObjectState") return ["unavailable", "restore the object from its archive storage class"];
  if (name === "RequestTimeTooSkewed") return ["unavailable", "set the clock of this machine"];
  if (REGION_CODES.includes(name)) return ["unavailable", `set ${prefix}REGION to the region of the bucket`];
  if (CREDENTIAL_CODES.includes(name) || status === 401) {
    const other = prefix === OWN_PREFIX ? `and ${prefix}ENDPOINT_URL` : "or the role of this process";
    return ["forbidden", `check ${prefix}ACCESS_KEY_ID and ${prefix}SECRET_ACCESS_KEY, ${other}`];
  }
  if (name.startsWith("KMS.")) {
    return ["unavailable", "check that the KMS key exists in the bucket's region, and is enabled"];
  }
  if (status === 403) return ["forbidden", permissionRemedy(action)];
  if (action === "PutObject" && ENCRYPTION_CODES.includes(name)) {
    return ["unavailable", `check that ${ENCRYPTION_VARIABLES} suit the bucket`];
  }
  if (status !== undefined && (status >= 500 || status === 429)) {
    return ["unavailable", "if this lasts, check the health and the free space of the service"];
  }
  return ["unavailable", `check the network, ${prefix}ENDPOINT_URL and ${prefix}REGION`];
}

/** S3 answers alike if a permission is missing, if that for the KMS key is, and if a policy demands encryption. */
function permissionRemedy(action: Action): string {
  const remedy = `check that the bucket exists, and that the credentials allow s3:${action}`;
  if (action === "GetObject") return `${remedy}, and kms:Decrypt for a KMS key`;
  if (action !== "PutObject") return remedy;
  return `${remedy}, and kms:GenerateDataKey and kms:Decrypt for a KMS key. If the bucket demands encryption, check ${ENCRYPTION_VARIABLES}`;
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
