export interface ConfigKey {
  readonly name: string
  /** The value of a PASSWORD key is masked in every response, error and log. */
  readonly type: 'STRING' | 'INT' | 'LONG' | 'BOOLEAN' | 'LIST' | 'PASSWORD' | 'CLASS'
  /** One or two sentences, for forms and for the reference page. */
  readonly doc: string
  /** The heading under which a form shows the key. */
  readonly group: string
  readonly default?: string
  readonly isRequired?: true
  /** The supported values. They are case-insensitive. */
  readonly choices?: readonly string[]
  /** Alternative names for the choices, in lowercase. Forms do not offer them. */
  readonly synonyms?: ReadonlyMap<string, string>
  readonly min?: number
  readonly max?: number
  /** Set if the key determines where secrets are sent. If its value changes, the secrets must be entered again. */
  readonly isAddress?: true
}

export interface Problem {
  readonly key: string
  readonly message: string
  /** A warning does not prevent the connector from being created. */
  readonly isWarning?: true
}

/** Reads a connector's config. `checkConfig` has already checked the types. */
export class Config {
  /** The keys that the user has set, without defaults. */
  readonly given: ReadonlyMap<string, string>
  readonly #keys: ReadonlyMap<string, ConfigKey>

  constructor(given: ReadonlyMap<string, string>, keys: readonly ConfigKey[]) {
    this.given = given
    this.#keys = new Map(keys.map((key) => [key.name, key]))
  }

  /** Returns the value or the key's default. A choice is returned as it is spelled in `choices`. */
  optional(name: string): string | undefined {
    const key = this.#keys.get(name)
    const given = this.given.get(name)
    const value = (key?.type === 'PASSWORD' ? given : given?.trim()) ?? key?.default
    const lower = value?.toLowerCase() ?? ''
    return (
      key?.synonyms?.get(lower) ??
      key?.choices?.find((choice) => choice.toLowerCase() === value?.toLowerCase()) ??
      value
    )
  }

  string(name: string): string {
    const value = this.optional(name)
    if (value === undefined) throw new Error(`The connector's config has no value for ${name}.`)
    return value
  }

  number(name: string): number {
    return Number(this.string(name))
  }

  boolean(name: string): boolean {
    return this.optional(name)?.toLowerCase() === 'true'
  }

  list(name: string): string[] {
    return (this.optional(name) ?? '')
      .split(',')
      .map((item) => item.trim())
      .filter((item) => item !== '')
  }
}
