import { limits, type CallOptions, type SqlQueryRequest, type SqlQueryResult, type SqlStore } from "@aspenjs/kv";
import { sqlQueryRequest } from "./arguments/request-validation.ts";
import type { CallDriver } from "./sending/call-driver.ts";

export class RemoteSqlStore implements SqlStore {
  readonly #driver: CallDriver;

  constructor(driver: CallDriver) {
    this.#driver = driver;
  }

  /** Runs a query. A slow query is not sent to a second node, because that node would repeat the expensive work. */
  async query(request: SqlQueryRequest, options: CallOptions = {}): Promise<SqlQueryResult> {
    const deadlineMs = options.deadlineMs ?? limits.sqlDeadlineMsDefault;
    return this.#driver.call(sqlQueryRequest(request, deadlineMs), { ...options, deadlineMs });
  }
}
