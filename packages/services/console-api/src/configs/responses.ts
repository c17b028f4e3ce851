export interface ConfigRow {
  readonly key: string
  /** Null if the value is secret or not set. */
  readonly value: string | null
  /** The source of the value: `topic`, `group`, `broker`, `all brokers`, `properties file` or `default`. */
  readonly source: string
  readonly isOwn: boolean
  /** The value that applies if the resource does not set this config. */
  readonly fallback: { readonly value: string | null; readonly source: string }
  readonly doc: string
  /** A description of the allowed values. If there are only a few, `choices` lists them. */
  readonly allowed: string
  readonly choices: readonly string[] | null
  readonly isSecret: boolean
  readonly effect: 'at once' | 'restart' | 'none'
}

export interface ConfigList {
  readonly configs: readonly ConfigRow[]
  /** For a read-only mirror, the configs that can be changed only at the source. */
  readonly copied: { readonly link: string; readonly keys: readonly string[] } | null
  readonly denied: { readonly change?: string | undefined }
}

/** Null means that the resource does not set the config. Swapping `from` and `to` undoes a change. */
export interface ConfigEdit {
  readonly key: string
  /** The change is rejected if the config's current value differs from this value. */
  readonly from: string | null
  readonly to: string | null
}

export interface ConfigEffect {
  readonly text: string
  /** True if the change deletes records, puts them at risk, or causes writes to be rejected. */
  readonly isHarmful: boolean
}

export interface ConfigPreview {
  readonly refusal: string | null
  readonly effects: readonly ConfigEffect[]
}

export interface ConfigChanged {
  /** Null for a secret, because its old value cannot be read. */
  readonly undo: ConfigEdit | null
}
