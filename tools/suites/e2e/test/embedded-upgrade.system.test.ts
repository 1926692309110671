import { amount } from "@aspenjs/helpers/amount";
import { LAST_RELEASE } from "../src/earlier-release.ts";
import { PAUSE_MS, testEmbeddedUpgrade, testJoiningInstance } from "./embedded-upgrade.ts";

const pauseMs = amount({ small: 5 * PAUSE_MS, large: PAUSE_MS });

testEmbeddedUpgrade(LAST_RELEASE, pauseMs);
testJoiningInstance(LAST_RELEASE, pauseMs);
