import { RELEASE_OF_FORMAT_2 } from "../src/earlier-release.ts";
import { describeRollingUpgrade } from "./rolling-upgrade.ts";

await describeRollingUpgrade(RELEASE_OF_FORMAT_2);
