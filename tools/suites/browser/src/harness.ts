/** Runs pages in headless Chromium. Tests use `test/browser-test.ts`, which also cleans up; benchmarks use these directly. */
export { findChromium, NO_CHROMIUM } from "./chromium.ts";
export { Profile, type ProfileOptions } from "./profile.ts";
export { Site, type SiteOptions } from "./site.ts";
export type { Tab } from "./tab.ts";
export { WebCluster } from "./web-cluster.ts";
