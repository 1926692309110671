/**
 * Drives Firefox over WebDriver BiDi, because Playwright needs a patched Firefox that Linux distributions do not ship.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { join } from "node:path";

export const FIREFOX = "firefox-esr";

/**
 * These preferences keep Firefox off the internet: its proxy is a closed port on loopback, and it looks up no names.
 * Test pages still load, because addresses on loopback bypass the proxy.
 */
const PREFERENCES = {
  "network.proxy.type": 1,
  "network.proxy.socks": "127.0.0.1",
  "network.proxy.socks_port": 9,
  "network.proxy.socks5_remote_dns": true,
  "network.proxy.failover_direct": false,
  "network.proxy.allow_bypass": false,
  "network.dns.forceResolve": "127.0.0.1",
  "network.dns.native_https_query": false,
  "network.trr.mode": 5,
  "network.manage-offline-status": false,
};

interface Answer {
  readonly id: number;
  readonly type: string;
  readonly result: { context?: string; userContext?: string; type?: string; result?: { value?: unknown } };
}

export interface FirefoxTab {
  load(url: string): Promise<unknown>;
  /** Evaluates JavaScript in the page. The result must be a primitive value. */
  evaluate(expression: string): Promise<unknown>;
  type(text: string): Promise<unknown>;
}

/**
 * Starts Firefox. Nothing here stops it, so the caller must run in a PID namespace of its own, whose end kills Firefox.
 * @returns a function that opens a window with separate storage
 */
export async function startFirefox(profile: string): Promise<() => Promise<FirefoxTab>> {
  const lines = Object.entries(PREFERENCES).map((pair) => `user_pref(${JSON.stringify(pair).slice(1, -1)});`);
  writeFileSync(join(profile, "user.js"), lines.join("\n"));
  const flags = ["--headless", "--no-remote", "--profile", profile, "--remote-debugging-port", "0"];
  const env = { PATH: process.env["PATH"], HOME: profile, MOZ_CRASHREPORTER_DISABLE: "1" };
  const child = spawn(FIREFOX, flags, { env, stdio: ["ignore", "ignore", "pipe"] });
  const address = await new Promise<string>((resolve, reject) => {
    let output = "";
    child.once("close", () => reject(new Error(`Firefox has ended:\n${output}`)));
    child.stderr.on("data", (bytes) => {
      output += String(bytes);
      const url = /listening on (ws:\S+)\n/.exec(output)?.[1];
      if (url !== undefined) resolve(url);
    });
  });
  const socket = new WebSocket(`${address}/session`);
  const calls: ((answer: Answer) => void)[] = [];
  socket.addEventListener("message", ({ data }) => {
    const answer = JSON.parse(String(data)) as Answer;
    calls[answer.id]?.(answer);
  });
  const call = async (method: string, params: object): Promise<Answer["result"]> => {
    const { promise, resolve } = Promise.withResolvers<Answer>();
    socket.send(JSON.stringify({ id: calls.push(resolve) - 1, method, params }));
    const answer = await promise;
    if (answer.type === "error" || answer.result.type === "exception") throw new Error(JSON.stringify(answer));
    return answer.result;
  };
  await once(socket, "open");
  await call("session.new", { capabilities: {} });
  return async () => {
    const { userContext } = await call("browser.createUserContext", {});
    const { context } = await call("browsingContext.create", { type: "window", userContext });
    return {
      load: (url) => call("browsingContext.navigate", { context, url, wait: "complete" }),
      evaluate: async (expression) =>
        (await call("script.evaluate", { expression, target: { context }, awaitPromise: true })).result?.value,
      type: (text) => {
        const actions = Array.from(text).flatMap((value) => ["keyDown", "keyUp"].map((type) => ({ type, value })));
        return call("input.performActions", { context, actions: [{ type: "key", id: "keys", actions }] });
      },
    };
  };
}
