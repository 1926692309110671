import { expect, test } from "vitest";
import { packedPages } from "../packed-pages.ts";

test("a tarball has the pages that its README links to, and no dead link", () => {
  const files: Record<string, string> = {
    "packages/a/README.md": "[`a`](SPEC.md#x) [b](../../docs/b.md) ![c](c.png) [d](https://d.test) [e](#e) `f[0](g)`",
    "packages/a/SPEC.md": "[back](README.md) [b](../../docs/b.md#y)\n```ts\nf[0](g);\n```",
    "packages/a/c.png": "[bytes](only)",
    "docs/b.md": "See [the limits](limits.md#keys).",
  };
  const packed = packedPages("packages/a/README.md", (path) => Buffer.from(files[path] ?? expect.fail(path)));
  expect(Object.fromEntries([...packed].map(([path, content]) => [path, content.toString()]))).toEqual({
    "README.md":
      "[`a`](manual/packages/a/SPEC.md#x) [b](manual/docs/b.md) ![c](manual/packages/a/c.png) [d](https://d.test) [e](#e) `f[0](g)`",
    "manual/packages/a/SPEC.md": "[back](../../../README.md) [b](../../docs/b.md#y)\n```ts\nf[0](g);\n```",
    "manual/packages/a/c.png": "[bytes](only)",
    "manual/docs/b.md": "See the limits.",
  });
});
