/**
 * Reads the `ASPEN_S3_*` variables, which apply only to backups. They are variables and not options, so that programs,
 * nodes and commands all take them in the same way, and no secret is in a file of settings or on a command line.
 * No refusal repeats a value, because a secret may have been put into the wrong variable.
 */
import { AspenError } from "@aspenjs/runtime";

export type Variables = Readonly<Record<string, string | undefined>>;

/** The service and the credentials that backups use in place of those of the application. */
export interface OwnConnection {
  readonly credentials: {
    readonly accessKeyId: string;
    readonly secretAccessKey: string;
    readonly sessionToken?: string;
  };
  readonly endpoint: string | undefined;
  readonly region: string | undefined;
  readonly isPathStyle: boolean;
}

/** The fields that ask for server-side encryption in a request that creates an object. */
export interface Encryption {
  readonly ServerSideEncryption?: (typeof ALGORITHMS)[number];
  readonly SSEKMSKeyId?: string;
}

export const OWN_PREFIX = "ASPEN_S3_";
const CONNECTION = [
  "ACCESS_KEY_ID",
  "SECRET_ACCESS_KEY",
  "SESSION_TOKEN",
  "ENDPOINT_URL",
  "REGION",
  "FORCE_PATH_STYLE",
];
const ALGORITHMS = ["AES256", "aws:kms", "aws:kms:dsse"] as const;

/** Returns `undefined` if backups share the connection of the application. @throws AspenError `invalid_request` */
export function ownConnectionOf(variables: Variables): OwnConnection | undefined {
  const values = CONNECTION.map((name) => ownVariable(variables, name));
  const given = CONNECTION.find((_name, at) => values[at] !== undefined);
  if (given === undefined) return undefined;
  const [accessKeyId, secretAccessKey, sessionToken, endpoint, region, pathStyle] = values;
  if (accessKeyId === undefined || secretAccessKey === undefined) {
    const remedy = `set both ${OWN_PREFIX}ACCESS_KEY_ID and ${OWN_PREFIX}SECRET_ACCESS_KEY`;
    throw refusal(given, `is set, so backups do not use the credentials of the application; ${remedy}`);
  }
  if (endpoint !== undefined && !isPlainHttpUrl(endpoint)) {
    throw refusal("ENDPOINT_URL", 'must begin with "https://" or "http://", and have no credentials or parameters');
  }
  if (pathStyle !== undefined && pathStyle !== "true" && pathStyle !== "false") {
    throw refusal("FORCE_PATH_STYLE", 'must be "true" or "false"');
  }
  const credentials = { accessKeyId, secretAccessKey, ...(sessionToken !== undefined && { sessionToken }) };
  return { credentials, endpoint, region, isPathStyle: endpoint !== undefined && pathStyle !== "false" };
}

/** @throws AspenError `invalid_request` */
export function encryptionOf(variables: Variables): Encryption {
  const keyId = ownVariable(variables, "SSE_KMS_KEY_ID");
  const wanted = ownVariable(variables, "SSE") ?? (keyId === undefined ? undefined : "aws:kms");
  if (wanted === undefined) return {};
  const algorithm = ALGORITHMS.find((each) => each === wanted);
  if (algorithm === undefined) throw refusal("SSE", 'must be "AES256", "aws:kms" or "aws:kms:dsse"');
  if (keyId === undefined) return { ServerSideEncryption: algorithm };
  if (algorithm === "AES256") throw refusal("SSE_KMS_KEY_ID", `does not go with ${OWN_PREFIX}SSE=AES256; remove one`);
  return { ServerSideEncryption: algorithm, SSEKMSKeyId: keyId };
}

/** Returns the credentials that are in variables, so that messages can leave them out. */
export function secretsOf(variables: Variables): readonly string[] {
  return [OWN_PREFIX, "AWS_"].flatMap((prefix) =>
    ["SESSION_TOKEN", "SECRET_ACCESS_KEY", "ACCESS_KEY_ID"].flatMap((name) => variable(variables, prefix + name) ?? []),
  );
}

/** An empty variable counts as missing, because Compose passes on a missing one as empty. */
export function variable(variables: Variables, name: string): string | undefined {
  return variables[name] === "" ? undefined : variables[name];
}

/** Refuses the line feed that a secret from a file often ends with, which would only show as a wrong signature. */
function ownVariable(variables: Variables, name: string): string | undefined {
  const value = variable(variables, OWN_PREFIX + name);
  if (value === undefined || (value.trim() === value && !/\p{Cc}/u.test(value))) return value;
  throw refusal(name, "has a control character, or a space at one end; remove it");
}

function isPlainHttpUrl(text: string): boolean {
  return /^https?:\/\/[^@?#]+$/i.test(text) && URL.canParse(text);
}

function refusal(name: string, problem: string): AspenError {
  return new AspenError("invalid_request", `${OWN_PREFIX}${name} ${problem}`);
}
