// Earlier releases exported these names from `@aspenjs/discovery`.
export { /** @deprecated Internal. */ REFUSAL_REASONS } from "./announcements/announcement-book.ts";
