import { test } from "vitest";
import {
  findChromium,
  NO_CHROMIUM,
  Profile,
  Site,
  WebCluster,
  type ProfileOptions,
  type SiteOptions,
} from "../src/harness.ts";

/** The functions with which a browser test starts sites, profiles and clusters. All are closed when the test ends. */
export interface Browsers {
  site<Exports>(script: URL, options?: SiteOptions): Promise<Site<Exports>>;
  profile(options?: ProfileOptions): Promise<Profile>;
  cluster(nodeCount?: number, flags?: readonly string[]): Promise<WebCluster>;
}

const TEST_MS_MAX = 300_000;

/** Defines a test that is skipped without Chromium, and that fails if a page has an uncaught error. */
export function browserTest(name: string, body: (browsers: Browsers) => Promise<void>): void {
  test(name, { timeout: TEST_MS_MAX }, async ({ skip, onTestFinished }) => {
    if (findChromium() === undefined) skip(NO_CHROMIUM);
    const closedAtEnd = <Resource extends { close(): unknown }>(resource: Resource): Resource => {
      onTestFinished(async () => void (await resource.close()));
      return resource;
    };
    await body({
      site: async (script, options) => closedAtEnd(await Site.serve(script, options)),
      cluster: async (nodeCount = 1, flags = []) => closedAtEnd(await WebCluster.form(nodeCount, flags)),
      profile: async (options) => {
        const profile = await Profile.create(options);
        onTestFinished(async () => {
          await profile.close();
          const texts = profile.errors.map((error) => error.stack || error.message);
          if (texts.length > 0) throw new Error(`uncaught in a page:\n${texts.join("\n")}`);
        });
        return profile;
      },
    });
  });
}
