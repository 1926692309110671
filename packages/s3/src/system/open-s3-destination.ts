import type { BackupDestination } from "@aspenjs/ports";
import { AspenError } from "@aspenjs/runtime";
import { anExactObject, aText, optional } from "@aspenjs/runtime/internal";
import { SILENCE_MS_MAX } from "../limits.ts";
import { encryptionOf } from "../variables.ts";
import { Bucket } from "./bucket.ts";
import { createClient, type Sdk } from "./client.ts";
import { S3Destination } from "./s3-destination.ts";

/**
 * Says where in S3 the backups are. The service, the credentials and the encryption come from the `ASPEN_S3_*` or
 * `AWS_*` variables.
 */
export interface S3DestinationOptions {
  /** The name of a bucket that exists. */
  readonly bucket: string;
  /** A folder in the bucket, such as `shop` or `teams/shop`. The default is the top of the bucket. */
  readonly folder?: string;
  /**
   * Lets tests find a stall sooner.
   * @internal
   */
  readonly silenceMsMax?: number;
}

const checkOptions = anExactObject({ bucket: aText({ nonEmpty: true }), folder: optional(aText()) }, ["silenceMsMax"]);

/**
 * Opens a folder of a bucket as a destination of backups, without contacting the service.
 * @throws AspenError `unsupported` if `@aws-sdk/client-s3` is not installed; `invalid_request` for a wrong
 * option or `ASPEN_S3_*` variable
 */
export async function openS3Destination(options: S3DestinationOptions): Promise<BackupDestination> {
  checkOptions(options, "options");
  const { bucket, folder = "", silenceMsMax = SILENCE_MS_MAX } = options;
  const encryption = encryptionOf(process.env);
  const client = await createClient(await loadSdk(), silenceMsMax);
  return new S3Destination(new Bucket(client, bucket, folder.replaceAll(/^\/|\/$/g, "")), encryption, silenceMsMax);
}

async function loadSdk(): Promise<Sdk> {
  // Bundlers must not follow the name, because the package may be missing.
  const name = ["@aws-sdk", "client-s3"].join("/");
  try {
    return (await import(/* webpackIgnore: true */ /* @vite-ignore */ name)) as Sdk;
  } catch (cause) {
    const remedy = `run "npm install ${name}@3.1204.0" where Aspen is installed, with -g if that is global`;
    const message = `the client for S3 cannot be loaded; ${remedy} (${String(cause).split("\n")[0]})`;
    throw new AspenError("unsupported", message, { cause });
  }
}
