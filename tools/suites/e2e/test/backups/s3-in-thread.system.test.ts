import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { open } from "@aspenjs/embedded";
import { startFakeS3 } from "@aspenjs/helpers/fake-s3";
import { s3Error, startS3Proxy } from "@aspenjs/helpers/s3-proxy";
import { expect, onTestFinished, test, vi } from "vitest";

test.for(["AWS_*", "ASPEN_S3_*"])(
  "open loads S3 in the node's thread, backs up with %s, and restores on a new disk",
  { timeout: 120_000 },
  async (variables) => {
    const server = await startFakeS3();
    const proxy = await startS3Proxy(server.endpoint);
    const root = await mkdtemp(join(tmpdir(), "aspen-s3-"));
    onTestFinished(async () => {
      vi.unstubAllEnvs();
      await proxy.stop();
      await server.stop();
      await rm(root, { recursive: true, force: true });
    });
    for (const [name, value] of Object.entries(proxy.env)) vi.stubEnv(name, value);
    if (variables === "ASPEN_S3_*") {
      const own = {
        ENDPOINT_URL: proxy.endpoint,
        ACCESS_KEY_ID: "own-id",
        SECRET_ACCESS_KEY: "own-key",
        SSE: "AES256",
      };
      for (const [name, value] of Object.entries(own)) vi.stubEnv(`ASPEN_S3_${name}`, value);
      // The bucket demands these credentials, and encryption.
      proxy.onRequest = ({ operation, headers }) => {
        const isPlain = operation === "put" && headers["x-amz-server-side-encryption"] !== "AES256";
        return isPlain || !headers.authorization?.includes("=own-id/") ? s3Error(403, "AccessDenied") : undefined;
      };
    }
    const backups = { to: `s3://${server.bucket}/shop`, restore: "latest" } as const;
    const backupCount = () => [...server.objects.keys()].filter((key) => key.endsWith(".backup")).length;
    {
      await using lost = await open({ directory: join(root, "lost"), backups });
      await expect.poll(backupCount, { timeout: 60_000 }).toBe(1);
      // The full backup is complete, so only a file of changes has this write.
      await lost.put("a", "1");
    }
    await using restored = await open({ directory: join(root, "new"), backups });
    expect(await restored.get("a")).toBe("1");
  },
);
