export { callOptionsOf, lifetimeOf } from "../convenience/convenience-signatures.ts";
