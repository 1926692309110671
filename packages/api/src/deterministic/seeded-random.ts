export { SeededRandom } from "@aspenjs/runtime/deterministic";
