import { RELEASE_0_1_0 } from "../src/earlier-release.ts";
import { describeRollingUpgrade } from "./rolling-upgrade.ts";

await describeRollingUpgrade(RELEASE_0_1_0);
