/** What a queue stores of the errors of real HTTP clients. */
import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { createServer } from "node:http";
import axios from "axios";
import got from "got";
import ky from "ky";
import { afterAll, describe, expect, test, vi } from "vitest";
import { storedErrorOf } from "@aspenjs/steps/internal";
import { MINUTE_MS, withJob } from "./sleep-world.ts";

const SECRET = "hunter2";
const LEAK = new RegExp(`${SECRET}|${btoa(`ada:${SECRET}`)}`);
const headers = { Authorization: `Bearer ${SECRET}`, Cookie: `id=${SECRET}`, "X-Api-Key": SECRET, "X-Own": SECRET };
const json = { card: SECRET };

const server = createServer((request, response) => {
  if (request.url.startsWith("/reset")) return void request.socket.destroy();
  response.writeHead(402, { "content-type": "application/json", "retry-after": "7", "set-cookie": `id=${SECRET}` });
  response.end(JSON.stringify({ reason: request.url.startsWith("/long") ? "x".repeat(20_000) : "declined" }));
}).listen(0, "127.0.0.1");
await once(server, "listening");
afterAll(() => server.close().closeAllConnections());

const urlOf = (path, user = "") => `http://${user}127.0.0.1:${server.address().port}/${path}?api_key=${SECRET}`;
const axiosWith = (options) => ({
  post: (url) => axios.post(url, json, { headers, proxy: false, ...options }),
  read: ({ response }) => [response.status, response.headers["retry-after"], response.data?.reason],
});
const CLIENTS = Object.entries({
  axios: axiosWith({}),
  "axios with fetch and basic auth": axiosWith({ adapter: "fetch", auth: { username: "ada", password: SECRET } }),
  got: {
    post: (url) => got.post(url, { headers, json, responseType: "json" }),
    read: ({ response }) => [response.statusCode, response.headers["retry-after"], response.body?.reason],
  },
  ky: {
    post: async (url) => ky.post(url, { headers, json }),
    read: ({ response, data }) => [response.status, response.headers.get("retry-after"), data?.reason],
  },
});
const FORMS = Object.entries({
  "the error": (error) => error,
  "a cause": (cause) => new Error(`failed: ${cause.message}`, { cause }),
  "a member": (error) => new AggregateError([error]),
  "a field": (error) => Object.assign(new Error("no"), { details: { error } }),
  "an object around it": (error) => ({ error }),
  "a copy": (error) => ({ ...error }),
  "its response": (error) => error.response ?? error,
  "its request": (error) => [error.request, error.config, error.options],
  "its JSON form": (error) => error.toJSON?.() ?? JSON.parse(JSON.stringify(error)),
});

describe.for(CLIENTS)("%s", ([, { post, read }]) => {
  const failureOf = (url) =>
    post(url).then(
      () => expect.unreachable(),
      (error) => error,
    );

  test.for([
    ["pay", "declined"],
    ["long", undefined],
  ])("the error still has the HTTP response of /%s after a sleep", async ([path, reason]) => {
    const real = await failureOf(urlOf(path));
    const { work, result } = await withJob();
    const caught = [];
    work(async ({ step, sleep }) => {
      await step("pay", () => Promise.reject(real)).catch((error) => caught.push(error));
      await sleep("grace", 3 * MINUTE_MS);
    });
    await result();
    expect(caught.map((error) => error === real)).toEqual([true, false]);
    expect(caught[1]).toBeInstanceOf(real.constructor);
    expect(read(caught[1])).toEqual([402, "7", reason]);
    expect(JSON.stringify(caught[1])).toContain(real.name);
  });

  test("the error has its HTTP response in a process that does not know the error's class", async () => {
    const script = `
      import { lacksItsClass, rebuiltError } from "${new URL("../../steps/src/errors/stored-error.ts", import.meta.url).href}";
      const error = rebuiltError(${JSON.stringify(storedErrorOf(await failureOf(urlOf("pay"))))});
      console.log(JSON.stringify([lacksItsClass(error), ...(${String(read)})(error)]));`;
    const flags = ["--conditions=@aspenjs/source", "--input-type=module"];
    const output = execFileSync(process.execPath, flags, { input: script, encoding: "utf8" });
    expect(JSON.parse(output)).toEqual([true, 402, "7", "declined"]);
  });

  test.for(FORMS)("no write has a credential when %s is thrown", async ([, wrap]) => {
    for (const url of [urlOf("pay"), urlOf("reset"), urlOf("pay", `ada:${SECRET}@`)]) {
      const thrown = wrap(await failureOf(url));
      const { world, work, result } = await withJob();
      const write = vi.spyOn(world.store, "write");
      work(async ({ step, sleep, attempt, fail }) => {
        await step("pay", () => Promise.reject(thrown), { attempts: 2 }).catch(() => undefined);
        await sleep("grace", 3 * MINUTE_MS);
        if (attempt === 1) throw new Error("again", { cause: thrown });
        return fail(thrown);
      });
      await expect(result()).rejects.toThrow("the job is dead");
      const written = JSON.stringify(write.mock.calls, function (key, value) {
        return this[key] instanceof Uint8Array ? new TextDecoder().decode(this[key]) : value;
      });
      for (const part of ["failedCount", "/notes/", "again"]) expect(written).toContain(part);
      expect(written).not.toMatch(LEAK);
    }
  });
});
