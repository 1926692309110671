/** The schedules of one queue. */
import { holdUpText, lastRunText } from "@aspenjs/operator/internal";
import { toned } from "../../view/line.ts";
import { shortAge } from "../../view/short-text.ts";
import type { TableColumn } from "../../view/table.ts";
import { valuePage, type Page, type Row } from "../pages/page.ts";
import { placedPage } from "./place.ts";
import { unscheduleAction, withQueue, type QueueAddress } from "./queue-actions.ts";

const COLUMNS: readonly TableColumn[] = [
  { heading: "ID", widthMin: 10 },
  { heading: "TIMES", widthMin: 14 },
  { heading: "ZONE", widthMin: 8, dropOrder: 1 },
  { heading: "NEXT", widthMin: 24 },
  { heading: "LAST", align: "right" },
  { heading: "HELD UP", widthMin: 10 },
];

export function schedulesPage(address: QueueAddress): Page {
  return placedPage(`schedules of ${address.name}`, address.given, async (_place, request) => {
    const schedules = await withQueue(address, request, (queue, options) => queue.schedules(options));
    const wallMs = request.host.clock.wallMs();
    const rows = schedules.map((schedule): Row => {
      const { id, cron, timeZone, nextAtMs, lastRun, heldUp } = schedule;
      const reason = heldUp && holdUpText(heldUp, wallMs);
      return {
        id,
        text: `${id} ${cron} ${heldUp?.kind ?? ""}`,
        cells: [
          id,
          cron,
          timeZone,
          nextAtMs === undefined ? "-" : new Date(nextAtMs).toJSON(),
          lastRunText(lastRun, wallMs, shortAge),
          heldUp === undefined ? "-" : toned("warning", heldUp.kind),
        ],
        open: () => valuePage(id, JSON.stringify({ reason, ...schedule })),
        delete: unscheduleAction(address, id),
      };
    });
    return { kind: "table", columns: COLUMNS, rows, empty: "no schedules" };
  });
}
