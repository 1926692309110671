/** The sections of the configuration file, with their titles. Settings in `top` have no section. */
export const SECTIONS = {
  top: "Node",
  raft: "Consensus",
  storage: "Storage",
  membership: "Membership",
  discovery: "Discovery",
  observation: "Observation",
  network: "Network",
  backups: "Backups",
  limits: "Limits",
} as const;

export type SectionName = keyof typeof SECTIONS;

interface Described {
  readonly section: SectionName;
  readonly help: string;
  /** The help text for what happens if the setting has no value. Only settings without a default have it. */
  readonly unset?: string;
}

/** An integer. If the default is `off`, that word is also a valid value. */
export interface NumberSetting extends Described {
  readonly kind: "number";
  readonly unit: string;
  readonly min: number;
  readonly max: number;
  readonly default: number | "off" | undefined;
}

export interface SwitchSetting extends Described {
  readonly kind: "switch";
  readonly default: boolean;
}

export interface ChoiceSetting extends Described {
  readonly kind: "choice";
  readonly choices: readonly string[];
  readonly default: string | undefined;
}

/**
 * A path, a word, or a secret. A secret can only be set in the environment: other users can see command lines, and
 * configuration files are often shared.
 */
export interface TextSetting extends Described {
  readonly kind: "path" | "word" | "secret";
  readonly default: string | undefined;
}

/** A list of multiaddrs, DNS names or web origins. */
export interface ListSetting extends Described {
  readonly kind: "addresses" | "names" | "origins";
  readonly default: readonly string[] | undefined;
}

export type Setting = NumberSetting | SwitchSetting | ChoiceSetting | TextSetting | ListSetting;

export type SettingValue = number | boolean | string | readonly string[];

/** The type of a setting's value in `SettingValues`. */
export type ValueOf<Of extends Setting> =
  | (Of extends { readonly kind: "number" }
      ? number
      : Of extends { readonly kind: "switch" }
        ? boolean
        : Of extends ChoiceSetting
          ? Of["choices"][number]
          : Of extends ListSetting
            ? readonly string[]
            : string)
  | Extract<Of["default"], "off" | undefined>;
