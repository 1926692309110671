import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { chromium, type BrowserContext } from "playwright-core";
import { setUp } from "../../../support/test-runner/set-up.ts";
import { findChromium, NO_CHROMIUM, QUIET_FLAGS } from "./chromium.ts";
import { ProfileNetwork } from "./profile-network.ts";
import type { Site } from "./site.ts";
import { Tab } from "./tab.ts";

/**
 * The time limit of one browser action. It should catch only a hang, because a busy machine can be many times slower.
 */
const STEP_MS_MAX = 90_000;

export interface ProfileOptions {
  /** More flags for Chromium. */
  readonly flags?: readonly string[];
}

/** One user's browser: a Chromium process with its own storage on disk and its own network. */
export class Profile {
  /** Uncaught errors and unhandled rejections of all tabs. A test that expects one removes it. */
  readonly errors: Error[] = [];
  readonly directory: string;
  readonly #network: ProfileNetwork;
  readonly #options: ProfileOptions;
  #context: Promise<BrowserContext> | undefined;

  private constructor(directory: string, network: ProfileNetwork, options: ProfileOptions) {
    this.directory = directory;
    this.#network = network;
    this.#options = options;
  }

  /** Creates a profile with empty storage. Chromium is not started until the first tab opens. */
  static async create(options: ProfileOptions = {}): Promise<Profile> {
    return new Profile(await mkdtemp(join(tmpdir(), "aspen-profile-")), await ProfileNetwork.start(), options);
  }

  /** Returns Playwright's browser context, for example to use the DevTools protocol. Starts Chromium if necessary. */
  context(): Promise<BrowserContext> {
    this.#context ??= setUp("Chromium", () => this.#launch());
    return this.#context;
  }

  /** Opens a tab at a site, or at any address on loopback. For a site, it resolves when the page script has run. */
  async open<Exports>(site: Site<Exports> | string): Promise<Tab<Exports>> {
    const page = await (await this.context()).newPage();
    page.on("pageerror", (error) => this.errors.push(error));
    page.on("crash", () => this.errors.push(new Error("a tab crashed")));
    page.on("console", (message) => {
      // The page's console is forwarded, except for the line that Chromium logs for each failed WebSocket attempt.
      if (!message.text().startsWith("WebSocket connection to")) console.log(`page: ${message.text()}`);
    });
    await page.goto(typeof site === "string" ? site : site.url);
    const tab = new Tab<Exports>(page);
    // Other pages may reload themselves, as those of Vite's development server do, which would fail the wait.
    if (typeof site !== "string") await tab.whenImported();
    return tab;
  }

  /** Breaks all WebSockets and refuses new ones, also after `quit`. Pages still load, as they would from a cache. */
  goOffline(): void {
    this.#network.cut();
  }

  /** Allows WebSockets again. Open tabs get the browser's `online` event, unless `isSilent` is set. */
  async goOnline({ isSilent = false } = {}): Promise<void> {
    const context = isSilent ? undefined : await this.#context;
    await context?.setOffline(true);
    this.#network.restore();
    await context?.setOffline(false);
  }

  /** Makes the open WebSockets go silent without closing, as after a sleep or a change of network. New ones work. */
  stallConnections(): void {
    this.#network.stall();
  }

  /** Ends Chromium and keeps its storage. The next `open` starts it again. */
  async quit(): Promise<void> {
    const context = this.#context;
    this.#context = undefined;
    await (await context)?.close();
  }

  /**
   * Starts Chromium if necessary, and returns a function that sends SIGKILL to all of its processes at once. The function
   * resolves when they have ended. The next `open` starts Chromium again, on the storage as they have left it.
   */
  async prepareKill(): Promise<() => Promise<void>> {
    const context = await this.context();
    const devtools = await context.browser()?.newBrowserCDPSession();
    const processes = (await devtools?.send("SystemInfo.getProcessInfo"))?.processInfo ?? [];
    const pid = processes.find(({ type }) => type === "browser")?.id;
    if (pid === undefined || pid <= 1) throw new Error("Chromium does not tell its process id");
    return async () => {
      const closed = context.waitForEvent("close");
      this.#context = undefined;
      // The negative id signals the whole process group, which Playwright has created for Chromium.
      process.kill(-pid, "SIGKILL");
      await closed;
    };
  }

  async close(): Promise<void> {
    try {
      await this.quit();
    } finally {
      this.#network.close();
      await rm(this.directory, { recursive: true, force: true, maxRetries: 5 });
    }
  }

  async #launch(): Promise<BrowserContext> {
    const executablePath = findChromium();
    if (executablePath === undefined) throw new Error(NO_CHROMIUM);
    const context = await chromium.launchPersistentContext(this.directory, {
      executablePath,
      headless: true,
      args: [...QUIET_FLAGS, ...this.#network.flags, ...(this.#options.flags ?? [])],
      timeout: STEP_MS_MAX,
    });
    context.setDefaultTimeout(STEP_MS_MAX);
    return context;
  }
}
