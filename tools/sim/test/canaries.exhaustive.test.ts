import { RARE_BUGS, testPlantedBugs } from "./planted-bugs.ts";

testPlantedBugs(RARE_BUGS);
