export type { UpdateOptions } from "../convenience/short-forms.ts";
