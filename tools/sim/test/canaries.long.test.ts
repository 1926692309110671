import { ofThisShard } from "../../test-runner/shards.ts";
import { COMMON_BUGS, testPlantedBugs } from "./planted-bugs.ts";

testPlantedBugs(ofThisShard(COMMON_BUGS));
