import { LAST_RELEASE } from "../src/earlier-release.ts";
import { describeRollingUpgrade } from "./rolling-upgrade.ts";

await describeRollingUpgrade(LAST_RELEASE);
