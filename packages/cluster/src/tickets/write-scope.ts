export { reachOfWrite } from "@aspenjs/api";
