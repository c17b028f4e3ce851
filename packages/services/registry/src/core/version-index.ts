import type { Version } from './schema.ts'

export class VersionIndex {
  readonly #keysOf: (version: Version) => readonly string[]
  readonly #groups = new Map<string, Map<string, Version>>()

  constructor(keysOf: (version: Version) => readonly string[]) {
    this.#keysOf = keysOf
  }

  keys(): string[] {
    return [...this.#groups.keys()]
  }

  all(key: string): Version[] {
    return [...(this.#groups.get(key)?.values() ?? [])]
  }

  first(key: string): Version | undefined {
    return this.#groups.get(key)?.values().next().value
  }

  find(key: string, place: VersionKey): Version | undefined {
    return this.#groups.get(key)?.get(versionKeyText(place))
  }

  replace(before: Version | undefined, after: Version | undefined): void {
    const keys = new Set(after && this.#keysOf(after))
    if (before !== undefined) {
      for (const key of this.#keysOf(before)) if (!keys.has(key)) this.#remove(key, before)
    }
    if (after === undefined) return
    for (const key of keys) {
      const group = this.#groups.get(key) ?? new Map<string, Version>()
      this.#groups.set(key, group.set(versionKeyText(after), after))
    }
  }

  #remove(key: string, version: Version): void {
    const group = this.#groups.get(key)
    group?.delete(versionKeyText(version))
    if (group?.size === 0) this.#groups.delete(key)
  }
}

export type VersionKey = Pick<Version, 'subject' | 'version'>

export const versionKeyText = ({ subject, version }: VersionKey): string => `${version} ${subject}`
