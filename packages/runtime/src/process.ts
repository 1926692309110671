import * as platform from "#platform/process";

/** The machine and the process, for people. A page knows neither. */
export function thisProcess(): { readonly host?: string; readonly pid?: number } {
  return platform.thisProcess();
}
