import { resolve } from "node:path";
import type { BackupDestination } from "@aspenjs/ports";
import { AspenError } from "@aspenjs/runtime";
import { createSystemClock } from "@aspenjs/runtime/system";
import { destinationAddressOf } from "./destination-address.ts";
import { DirectoryDestination } from "./directory-destination.ts";

interface S3Package {
  openS3Destination(options: { readonly bucket: string; readonly folder: string }): Promise<BackupDestination>;
}

/**
 * Opens a directory or `s3://BUCKET/FOLDER` as a destination of backups, without contacting it. The first write creates
 * a missing directory, but not its parent: a missing parent counts as a volume that is not mounted.
 * @throws AspenError `invalid_request` if `to` or an `ASPEN_S3_*` variable is malformed; `unsupported` if the package
 * for S3 is not installed
 */
export async function openBackupDestination(to: string): Promise<BackupDestination> {
  const address = destinationAddressOf(to);
  if (address.kind === "directory") return new DirectoryDestination(resolve(address.path), createSystemClock());
  return (await importS3()).openS3Destination({ bucket: address.bucket, folder: address.folder });
}

/** Imports the optional package, under its name on npm or in an installation from git. Bundlers must not follow it. */
async function importS3(): Promise<S3Package> {
  let cause: unknown;
  for (const name of ["@aspenjs/s3", "aspen/s3"]) {
    try {
      return (await import(/* webpackIgnore: true */ /* @vite-ignore */ name)) as S3Package;
    } catch (error) {
      cause ??= error;
    }
  }
  const remedy =
    'install "aspen" or "@aspenjs/s3" next to this program, and run "npm install @aws-sdk/client-s3" there';
  const message = `the package for S3 cannot be loaded; ${remedy} (${String(cause).split("\n")[0]})`;
  throw new AspenError("unsupported", message, { cause });
}
