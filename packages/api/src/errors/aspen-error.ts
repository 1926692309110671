export { abandonedError, AspenError, type ErrorDetails } from "@aspenjs/runtime";
