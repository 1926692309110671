/**
 * Keeps automatic backups in a bucket of any S3 service. Aspen loads this package for a destination with `s3://`.
 * @packageDocumentation
 */
export { openS3Destination, type S3DestinationOptions } from "./system/open-s3-destination.ts";
