/** The jobs of one state as a table, and one job as a page. */
import type { JobInfo, JobState } from "@aspenjs/coordination";
import { encodeText, jobFacts, jobTimeText, printable, waitText } from "@aspenjs/operator/internal";
import { errorText } from "@aspenjs/queue/internal";
import { toned } from "../../view/line.ts";
import { shortAge } from "../../view/short-text.ts";
import type { TableColumn } from "../../view/table.ts";
import { indentedJson } from "../../view/value-lines.ts";
import type { Page, Row, TableContent } from "../pages/page.ts";
import { placedPage } from "./place.ts";
import { jobActions, type QueueAddress, withQueue } from "./queue-actions.ts";

const TIME_HEADINGS: Partial<Record<JobState, string>> = { waiting: "DUE", delayed: "DUE", active: "STARTED" };
const DETAIL_HEADINGS: Partial<Record<JobState, string>> = { active: "PROGRESS", completed: "RESULT" };

/** The columns of the jobs in a state, and the text for a table without jobs. */
export function jobTable(state: JobState): Omit<TableContent, "rows"> {
  const columns: readonly TableColumn[] = [
    { heading: "ID", widthMin: 27 },
    { heading: "TRIES", align: "right", dropOrder: 3 },
    ...(state === "delayed" ? [{ heading: "WAIT", widthMin: 16 }] : []),
    { heading: TIME_HEADINGS[state] ?? "ENDED", align: "right", dropOrder: 2 },
    { heading: "JOB", widthMin: 12 },
    { heading: DETAIL_HEADINGS[state] ?? "ERROR", widthMin: 22, dropOrder: 1 },
  ];
  const advice = state === "completed" || state === "cancelled" ? "; the queue option keep.completed keeps them" : "";
  return { kind: "table", columns, empty: `no ${state} jobs${advice}` };
}

export function jobRows(
  address: QueueAddress,
  state: JobState,
  jobs: readonly JobInfo<string>[],
  wallMs: number,
): readonly Row[] {
  return jobs.map((info): Row => {
    const { id, job = "(lost)", attempts, error, result, progress } = info;
    const detail = (state === "active" ? JSON.stringify(progress) : (error?.message ?? JSON.stringify(result))) ?? "";
    const wait = state === "delayed" ? [waitText(info)] : [];
    return {
      id: `${info.endedAtMs} ${id}`,
      text: [id, ...wait, job, detail].join(" "),
      cells: [id, String(attempts), ...wait, jobTimeText(info, wallMs, shortAge), job, detail],
      open: () => jobPage(address, info),
      ...jobActions(address, info, wallMs),
    };
  });
}

/**
 * The page of one job, which keeps showing its latest state. For a job that was listed as ended, the page keeps the
 * listed state if a later job has reused its id.
 */
function jobPage(address: QueueAddress, listed: JobInfo<string>): Page {
  let info = listed;
  let isFollowed = listed.endedAtMs === undefined;
  return placedPage(`job of ${address.name}`, address.given, async (_place, request) => {
    const [latest, workers] = await withQueue(address, request, (queue, options) =>
      Promise.all([queue.get(listed.id, options), queue.workers(options)]),
    );
    isFollowed ||= latest?.endedAtMs === listed.endedAtMs;
    if (isFollowed) info = latest ?? info;
    const { job = "(lost)", error, result, successor } = info;
    const wallMs = request.host.clock.wallMs();
    const facts = jobFacts(info, workers, wallMs, (atMs) => new Date(atMs).toJSON());
    const sections = [
      facts.map(([name, value]) => name.padEnd(10) + printable(value)).join("\n"),
      // The shortest section comes first, so that a large payload and a long stack trace do not push each other out of
      // view.
      ...[
        ...section("JOB", job),
        ...section("NEXT JOB", successor && (successor.job ?? "(lost)")),
        ...section("RESULT", JSON.stringify(result)),
        ...section("ERROR", error && errorText(error)),
      ].toSorted((left, right) => left.length - right.length),
    ];
    const head = latest === undefined ? [[toned("warning", "the job is gone; this was its last known state")]] : [];
    return {
      kind: "value",
      head,
      value: encodeText(sections.join("\n\n")),
      actions: jobActions(address, info, wallMs),
    };
  });
}

function section(heading: string, text: string | undefined): readonly string[] {
  return text === undefined ? [] : [`${heading}\n${indentedJson(text) ?? text}`];
}
