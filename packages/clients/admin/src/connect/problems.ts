import type { KeyValue, Validation } from './wire.ts'

/** Returns the errors and warnings from a validation. Each message starts with its config key. */
export function problemsIn({ configs }: Validation): { errors: string[]; warnings: string[] } {
  const withKeys = (pick: (value: KeyValue) => readonly string[]): string[] =>
    configs.flatMap(({ value }) =>
      pick(value).map((message) => (message.startsWith(value.name) ? message : `${value.name}: ${message}`))
    )
  return { errors: withKeys(({ errors }) => errors), warnings: withKeys(({ gregor }) => gregor.warnings) }
}
