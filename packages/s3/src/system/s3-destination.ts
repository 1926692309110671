import type { BackupDestination, DestinationFile } from "@aspenjs/ports";
import { chunksUntilAborted, raceSignal } from "@aspenjs/ports/internal";
import { unlessCode } from "../failure.ts";
import { ABORT_MS_MAX, PART_BYTES, PARTS_MAX } from "../limits.ts";
import { partsOf } from "../parts.ts";
import type { Encryption } from "../variables.ts";
import type { Bucket, ObjectAddress, SdkRequest } from "./bucket.ts";
import { download } from "./download.ts";

interface Upload extends ObjectAddress {
  readonly UploadId: string;
}

export class S3Destination implements BackupDestination {
  readonly location: string;
  readonly #bucket: Bucket;
  /** Only the request that creates an object has these fields. S3 refuses them on parts and downloads. */
  readonly #encryption: Encryption;
  readonly #silenceMsMax: number;
  /** The requests that abort failed uploads. They outlive a write whose signal has aborted. */
  readonly #aborts = new Set<Promise<unknown>>();

  constructor(bucket: Bucket, encryption: Encryption, silenceMsMax: number) {
    this.location = bucket.location;
    this.#bucket = bucket;
    this.#encryption = encryption;
    this.#silenceMsMax = silenceMsMax;
  }

  async list(prefix: string, signal: AbortSignal): Promise<readonly DestinationFile[]> {
    const bucket = this.#bucket;
    const files: DestinationFile[] = [];
    const cursors = new Set<string>();
    for (let cursor = {}; ;) {
      const request = { ...bucket.range(prefix), Delimiter: "/", ...cursor };
      const page = await bucket.send("ListBucket", signal, (s3, options) => s3.listObjectsV2(request, options));
      for (const { Key, Size } of page.Contents ?? []) {
        const name = bucket.nameOf(Key, prefix);
        if (name !== undefined) files.push({ name, byteLength: bucket.required(Size, "a size") });
      }
      if (!bucket.required(page.IsTruncated, "a listing")) return files;
      cursor = this.#advance(cursors, { ContinuationToken: page.NextContinuationToken });
    }
  }

  read(name: string, signal: AbortSignal): AsyncIterable<Uint8Array> {
    return download(this.#bucket, name, this.#silenceMsMax, signal);
  }

  async write(name: string, content: AsyncIterable<Uint8Array>, signal: AbortSignal): Promise<void> {
    const object = this.#bucket.object(name);
    const Parts: { PartNumber: number; ETag: string }[] = [];
    let upload: Upload | undefined;
    try {
      for await (const part of partsOf(chunksUntilAborted(content, signal), PART_BYTES, PARTS_MAX)) {
        if (part.isLast && upload === undefined) {
          const request = { ...object, ...this.#encryption, Body: part.bytes };
          await this.#put(signal, (s3, options) => s3.putObject(request, options));
          return;
        }
        upload ??= await this.#begin(object, signal);
        const request = { ...upload, Body: part.bytes, PartNumber: part.number };
        const ETag = await this.#put(signal, (s3, options) => s3.uploadPart(request, options));
        Parts.push({ PartNumber: part.number, ETag });
        if (!part.isLast) continue;
        const whole = { ...upload, MultipartUpload: { Parts } };
        await this.#put(signal, (s3, options) => s3.completeMultipartUpload(whole, options));
      }
    } catch (error) {
      if (upload !== undefined) await raceSignal(this.#abandon(upload), signal);
      throw error;
    }
  }

  async remove(name: string, signal: AbortSignal): Promise<void> {
    const object = this.#bucket.object(name);
    await this.#bucket.send("DeleteObject", signal, (s3, options) =>
      unlessCode("NoSuchKey", s3.deleteObject(object, options)),
    );
  }

  async removeUnfinished(prefix: string, signal: AbortSignal): Promise<void> {
    // All pages are read first, because some services cannot continue a listing after an upload that is gone.
    for (const upload of await this.#listUploads(prefix, signal)) await this.#abort(upload, signal);
  }

  async close(): Promise<void> {
    await Promise.all(this.#aborts);
    this.#bucket.close();
  }

  async #listUploads(prefix: string, signal: AbortSignal): Promise<Upload[]> {
    const bucket = this.#bucket;
    const uploads: Upload[] = [];
    const cursors = new Set<string>();
    for (let cursor = {}; ;) {
      const request = { ...bucket.range(prefix), ...cursor };
      const page = await bucket.send("ListBucketMultipartUploads", signal, (s3, options) =>
        s3.listMultipartUploads(request, options),
      );
      for (const { Key, UploadId } of page.Uploads ?? []) {
        const name = bucket.nameOf(Key, prefix);
        if (name !== undefined) uploads.push({ ...bucket.object(name), UploadId: bucket.required(UploadId, "an id") });
      }
      if (page.IsTruncated !== true) return uploads;
      cursor = this.#advance(cursors, { KeyMarker: page.NextKeyMarker, UploadIdMarker: page.NextUploadIdMarker });
    }
  }

  /** Refuses a cursor that the listing has had before, because it would then never end. */
  #advance(cursors: Set<string>, cursor: object): object {
    const text = JSON.stringify(cursor);
    if (cursors.has(text)) throw this.#bucket.unavailable("repeats a page of its listing; check the service");
    cursors.add(text);
    return cursor;
  }

  async #begin(object: ObjectAddress, signal: AbortSignal): Promise<Upload> {
    const answer = await this.#bucket.send("PutObject", signal, (s3, options) =>
      s3.createMultipartUpload({ ...object, ...this.#encryption }, options),
    );
    return { ...object, UploadId: this.#bucket.required(answer.UploadId, "the id of the upload") };
  }

  /** Sends a request that stores something, and returns the ETag that confirms it. */
  async #put(signal: AbortSignal, request: SdkRequest<{ readonly ETag?: string | undefined }>): Promise<string> {
    return this.#bucket.required((await this.#bucket.send("PutObject", signal, request)).ETag, "an ETag");
  }

  async #abort(upload: Upload, signal: AbortSignal): Promise<void> {
    await this.#bucket.send("AbortMultipartUpload", signal, (s3, options) =>
      unlessCode("NoSuchUpload", s3.abortMultipartUpload(upload, options)),
    );
  }

  async #abandon(upload: Upload): Promise<void> {
    // A failure here must not hide that of the write. `removeUnfinished` tries again, and reports its own failure.
    const aborting = Promise.allSettled([this.#abort(upload, AbortSignal.timeout(ABORT_MS_MAX))]);
    this.#aborts.add(aborting);
    await aborting;
    this.#aborts.delete(aborting);
  }
}
