export { callOptionsOf, lifetimeOf } from "../convenience/call-options.ts";
