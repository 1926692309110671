import { createServer, type Server } from "node:http";
import { fileURLToPath } from "node:url";
import { build } from "esbuild";
import { listenOnLoopback } from "./loopback-server.ts";

/** The global that holds the exports of the page script. */
export const EXPORTS_GLOBAL = "pageExports";

const HTML = `<!doctype html><meta charset="utf-8"><title>Test</title><script type="module" src="/start.js"></script>`;
const START = `globalThis.${EXPORTS_GLOBAL} = import("/page.js");`;
/** The default Content Security Policy of a test page. It forbids `eval`, inline scripts and WebAssembly. */
const STRICT_POLICY = "default-src 'none'; script-src 'self'; connect-src 'self' ws: wss:; img-src 'self'";

export interface SiteOptions {
  /** Additional response headers. They replace defaults of the same name, such as `content-security-policy`. */
  readonly headers?: Readonly<Record<string, string>>;
  readonly minify?: boolean;
}

/** One origin on loopback that serves one page script. `Exports` is the type of the script's module. */
export class Site<Exports> {
  declare readonly exports?: Exports;
  readonly url: string;
  readonly #server: Server;

  private constructor(server: Server, port: number) {
    this.#server = server;
    this.url = `http://127.0.0.1:${port}`;
  }

  /** Bundles the script from the sources, without polyfills: an import of a module of Node.js is an error. */
  static async serve<Exports>(script: URL, options: SiteOptions = {}): Promise<Site<Exports>> {
    const { outputFiles } = await build({
      entryPoints: [fileURLToPath(script)],
      bundle: true,
      write: false,
      format: "esm",
      platform: "browser",
      target: "es2023",
      conditions: ["@aspenjs/source", "browser"],
      minify: options.minify ?? false,
      logLevel: "silent",
    });
    const files = new Map([
      ["/", { type: "text/html", text: HTML }],
      ["/start.js", { type: "text/javascript", text: START }],
      ["/page.js", { type: "text/javascript", text: outputFiles[0]?.text ?? "" }],
    ]);
    const server = createServer(({ url }, response) => {
      const file = files.get(url ?? "");
      response.writeHead(file === undefined ? 204 : 200, {
        "content-type": `${file?.type ?? "text/plain"}; charset=utf-8`,
        "content-security-policy": STRICT_POLICY,
        ...options.headers,
      });
      response.end(file?.text);
    });
    return new Site(server, await listenOnLoopback(server));
  }

  close(): void {
    this.#server.close();
    this.#server.closeAllConnections();
  }
}
