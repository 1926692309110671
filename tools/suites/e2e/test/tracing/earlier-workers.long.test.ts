import { mkdtempDisposable } from "node:fs/promises";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as current from "@aspenjs/embedded";
import { expect, test } from "vitest";
import { hasRelease, installRelease, RELEASE_0_4_0, RELEASE_0_5_0, RELEASE_0_6_0 } from "../../src/earlier-release.ts";
import { inSpan, recordSpans } from "./recorder.ts";

test.for([RELEASE_0_4_0, RELEASE_0_5_0, RELEASE_0_6_0])(
  "a worker of $version runs traced jobs, and keeps their context",
  { timeout: 900_000 },
  async (release, { skip }) => {
    skip(!(await hasRelease(release)), "the clone lacks the release");
    const earlier = createRequire(import.meta.url)((await installRelease(release)).embedded) as typeof current;
    using recorder = recordSpans();
    await using root = await mkdtempDisposable(join(tmpdir(), "aspen-traces-"));
    await using aspen = await current.open({
      directory: root.path,
      listen: "127.0.0.1:0",
      secret: "5a".repeat(32),
      tracing: true,
    });
    await using old = await earlier.connect(await aspen.issueTicket({ access: "write" }));
    const queue = aspen.queue("q", { attempts: 2, backoff: { delayMs: 1 } });
    await inSpan("request", async () => {
      await queue.add({ to: "ada" });
      await queue.add({ to: "bob" }, { id: "bad" });
    });
    const seen: unknown[] = [];
    const worker = old.queue("q").work(
      async (job, { id, attempt, sleep }) => {
        if (attempt === 1 || id === "bad") throw new Error("no");
        if (release !== RELEASE_0_4_0) await sleep("rest", 50);
        seen.push(job);
      },
      { onError() {} },
    );
    await queue.untilEmpty();
    await worker.close();
    expect(seen).toEqual([{ to: "ada" }]);
    await old.queue("q").dead.retry("bad");
    await new Promise((resolve) => queue.work((job) => seen.push(job), { onEnd: resolve }));
    expect(seen).toEqual([{ to: "ada" }, { to: "bob" }]);
    expect(recorder.paths().at(-1)).toBe("request > send q > process q (completed)");
  },
);
