import { LAST_RELEASE } from "../src/earlier-release.ts";
import { testEmbeddedUpgrade, testJoiningInstance } from "./embedded-upgrade.ts";

testEmbeddedUpgrade(LAST_RELEASE);
testJoiningInstance(LAST_RELEASE);
