import type { KeyValue, Validation } from './wire.ts'

/** Returns the messages of a validation. Each of them names its key. */
export function problemsIn({ configs }: Validation): { errors: string[]; warnings: string[] } {
  const withKeys = (pick: (value: KeyValue) => readonly string[]): string[] =>
    configs.flatMap(({ value }) =>
      pick(value).map((message) => (message.startsWith(value.name) ? message : `${value.name}: ${message}`))
    )
  return { errors: withKeys(({ errors }) => errors), warnings: withKeys(({ gregor }) => gregor.warnings) }
}
