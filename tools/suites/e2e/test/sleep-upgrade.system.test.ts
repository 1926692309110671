import { amount } from "@aspenjs/helpers/amount";
import { LAST_RELEASE } from "../src/earlier-release.ts";
import { describeSleepUpgrade } from "./sleep-upgrade.ts";

// The large amount is more results than a job can store.
await describeSleepUpgrade(LAST_RELEASE, amount({ small: 300, large: 4_100 }));
