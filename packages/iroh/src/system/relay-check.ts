/**
 * iroh reports no errors of a relay, and retries forever. So each relay is checked over HTTP before it is given to
 * iroh.
 */
import { lookup } from "node:dns";
import { once } from "node:events";
import { get as getHttp, type IncomingMessage } from "node:http";
import { get as getHttps } from "node:https";
import { isIPv4, isIPv6 } from "node:net";
import { AspenError } from "@aspenjs/runtime";
import type { RelayConfig } from "@number0/iroh";
import { limits } from "../limits.ts";

/**
 * The response header in which Aspen's relay names the key and UDP port of its address reflector, the endpoint that
 * tells callers their public address.
 */
export const REFLECTOR_HEADER = "aspen-mirror";
/**
 * The request header with the key of an endpoint that is about to listen, so that the relay can report that key as
 * taken.
 */
export const KEY_HEADER = "aspen-key";
/** The UDP port on which iroh's official relay server tells callers their public address, if it has a certificate. */
const OFFICIAL_QUIC_PORT = 7_842;
const RELAY = /^\/(?:ip[46]|dns)\/([\w.:-]+)\/tcp\/(\d{1,5})(\/tls)?\/iroh(?:\/token\/([\w.~=+-]+))?$/;

export interface CheckedRelay {
  readonly config: RelayConfig;
  readonly reflector: { readonly key: string; readonly address: string } | undefined;
}

/**
 * Checks over HTTP that a relay runs and accepts the token, and returns the settings with which iroh can use it.
 * @param relay an address with `/iroh`, without a peer
 * @throws AspenError `invalid_request`, `unavailable`, `unauthorized`; `conflict` if another endpoint has `ownKey`
 */
export async function checkRelay(relay: string, signal: AbortSignal, ownKey = ""): Promise<CheckedRelay> {
  const [, host = "", port, tls, authToken] = RELAY.exec(relay) ?? [];
  const urlOf = (name: string): string => `${tls ? "https" : "http"}://${isIPv6(name) ? `[${name}]` : name}:${port}`;
  const url = urlOf(host);
  if (!URL.canParse(url)) {
    throw new AspenError("invalid_request", "an address of iroh is /ip4/HOST/tcp/PORT[/tls]/iroh[/token/TOKEN]");
  }
  const { status, ip, reflector } = await ask(
    url,
    { authorization: `Bearer ${authToken ?? ""}`, [KEY_HEADER]: ownKey },
    signal,
  );
  if (status === 401) {
    throw new AspenError("unauthorized", `the relay ${url} refuses the token; use the URL that it prints`);
  }
  if (status === 409) {
    throw new AspenError(
      "conflict",
      `a clone of this directory is connected to the relay ${url}; keep only one of the two`,
    );
  }
  if (status === 429) throw new AspenError("unavailable", `the relay ${url} is full; raise its --connections-max`);
  if (status !== 200) {
    throw new AspenError("unavailable", `${url} is no relay of iroh, or is down: HTTP status ${status}`);
  }
  const [, key, udpPort] = /^([\da-f]{64}) (\d{1,5})$/.exec(reflector) ?? [];
  return {
    // Without TLS, iroh gets the resolved IP address, because its resolver falls back to public DNS servers when those
    // of the system fail. With TLS, it needs the host name to check the certificate.
    config: {
      url: tls ? url : urlOf(ip),
      ...(authToken && { authToken }),
      ...(tls && !key && { quicPort: OFFICIAL_QUIC_PORT }),
    },
    reflector: key !== undefined && isIPv4(ip) ? { key, address: `${ip}:${udpPort}` } : undefined,
  };
}

async function ask(url: string, headers: Readonly<Record<string, string>>, signal: AbortSignal) {
  const request = (url.startsWith("https") ? getHttps : getHttp)(`${url}/ping`, {
    headers,
    signal,
    agent: false,
    lookup: (name, options, done) => lookup(name, { ...options, order: "ipv4first" }, done),
  });
  const timer = setTimeout(() => request.destroy(new Error("no answer in time")), limits.relayAnswerMs);
  try {
    const [response] = (await once(request, "response")) as [IncomingMessage];
    return {
      status: response.statusCode,
      ip: response.socket.remoteAddress ?? "",
      reflector: String(response.headers[REFLECTOR_HEADER]),
    };
  } catch (error) {
    // The error is not attached as `cause`, because callers would take a refused connection there as a sign that the
    // peer's process has ended.
    throw new AspenError("unavailable", `the relay ${url} cannot be reached (${String(error)})`);
  } finally {
    clearTimeout(timer);
    request.on("error", () => {}).destroy();
  }
}
