// For the other packages of Aspen. Any release may change or remove these names.
export { simulateTexts } from "./simulate-texts.ts";
