import { createServer, type Server } from "node:http";
import { basename } from "node:path";
import { fileURLToPath } from "node:url";
import { build, type BuildOptions } from "esbuild";
import { listenOnLoopback } from "./loopback-server.ts";

/** The global that holds the exports of the page script. */
export const EXPORTS_GLOBAL = "pageExports";

const HTML = `<!doctype html><meta charset="utf-8"><title>Test</title><script type="module" src="/start.js"></script>`;
const START = `globalThis.${EXPORTS_GLOBAL} = import("/page.js");`;
/** The default Content Security Policy of a test page. It forbids `eval`, inline scripts and WebAssembly. */
const STRICT_POLICY = "default-src 'none'; script-src 'self'; connect-src 'self' ws: wss:; img-src 'self'";

export interface SiteOptions extends Pick<
  BuildOptions,
  "absWorkingDir" | "alias" | "minify" | "nodePaths" | "splitting"
> {
  /** Additional response headers. They replace defaults of the same name, such as `content-security-policy`. */
  readonly headers?: Readonly<Record<string, string>>;
}

/** One origin on loopback that serves one page script. `Exports` is the type of the script's module. */
export class Site<Exports> {
  declare readonly exports?: Exports;
  readonly url: string;
  /** The text of each file of the bundle, by its path. The page script is `/page.js`. */
  readonly scripts: ReadonlyMap<string, string>;
  readonly #server: Server;

  private constructor(server: Server, port: number, scripts: ReadonlyMap<string, string>) {
    this.scripts = scripts;
    this.#server = server;
    this.url = `http://127.0.0.1:${port}`;
  }

  /** Bundles the script without polyfills: an import of a module of Node.js is an error. */
  static async serve<Exports>(script: URL, { headers, ...options }: SiteOptions = {}): Promise<Site<Exports>> {
    const { outputFiles } = await build({
      entryPoints: { page: fileURLToPath(script) },
      outdir: "unused",
      bundle: true,
      write: false,
      format: "esm",
      platform: "browser",
      target: "es2023",
      conditions: ["@aspenjs/source", "browser"],
      logLevel: "silent",
      ...options,
    });
    const scripts = new Map(outputFiles.map(({ path, text }) => [`/${basename(path)}`, text]));
    const files = new Map([
      ["/", { type: "text/html", text: HTML }],
      ["/start.js", { type: "text/javascript", text: START }],
      ...Array.from(scripts, ([path, text]) => [path, { type: "text/javascript", text }] as const),
    ]);
    const server = createServer(({ url }, response) => {
      const file = files.get(url ?? "");
      response.writeHead(file === undefined ? 204 : 200, {
        "content-type": `${file?.type ?? "text/plain"}; charset=utf-8`,
        "content-security-policy": STRICT_POLICY,
        ...headers,
      });
      response.end(file?.text);
    });
    return new Site(server, await listenOnLoopback(server), scripts);
  }

  close(): void {
    this.#server.close();
    this.#server.closeAllConnections();
  }
}
