/** A reference to a secret, with Kafka's syntax `${provider:[path:]key}` (KIP-297). */
export interface Reference {
  readonly provider: string
  readonly path: string | undefined
  readonly key: string
}

const pattern = /\$\{(\w+):(?:([^}]*):)?([^}:]*)\}/g

/** Returns the references in a value, keyed by their text. */
export function referencesIn(value: string): Map<string, Reference> {
  return new Map(
    Array.from(value.matchAll(pattern), ([text, provider, path, key]) => [
      text,
      { provider: provider!, path, key: key! }
    ])
  )
}

/** Replaces all references in one pass, so that a secret that looks like a reference stays as it is. */
export const replaceReferences = (value: string, secretOf: (text: string) => string): string =>
  value.replaceAll(pattern, (text) => secretOf(text))

export const isOnlyReferences = (value: string): boolean => replaceReferences(value, () => '').trim() === ''
