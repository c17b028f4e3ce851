export interface ConfigRow {
  readonly key: string
  /** Null for a secret, and where there is no value. */
  readonly value: string | null
  /** Who sets the value: `topic`, `group`, `broker`, `all brokers`, `properties file` or `default`. */
  readonly source: string
  /** The value is set on this very topic, group or broker. */
  readonly isOwn: boolean
  /** What holds without a value of its own. */
  readonly fallback: { readonly value: string | null; readonly source: string }
  readonly doc: string
  /** The allowed values in words, and as a list if there are few. */
  readonly allowed: string
  readonly choices: readonly string[] | null
  readonly isSecret: boolean
  readonly effect: 'at once' | 'restart' | 'none'
}

export interface ConfigList {
  readonly configs: readonly ConfigRow[]
  readonly denied: { readonly change?: string | undefined }
}

/** Null stands for no value of its own. Swapping `from` and `to` undoes a change. */
export interface ConfigEdit {
  readonly key: string
  /** The change is refused if somebody has set another value meanwhile. */
  readonly from: string | null
  readonly to: string | null
}

export interface ConfigEffect {
  readonly text: string
  /** It deletes records, risks them or refuses writes. */
  readonly isHarmful: boolean
}

export interface ConfigPreview {
  /** Why the cluster would refuse the change. */
  readonly refusal: string | null
  readonly effects: readonly ConfigEffect[]
}

export interface ConfigChanged {
  /** Null for a secret, whose old value nobody knows. */
  readonly undo: ConfigEdit | null
}
