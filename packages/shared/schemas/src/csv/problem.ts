const placeholders = ['headerLine', 'separator', 'columns', 'ignoreColumn', 'decimalMark', 'readAsJson'] as const

/** The caller's names for the options that fix a problem, such as CLI flags or config keys. */
export type OptionNames = Readonly<Record<(typeof placeholders)[number], string>>

/**
 * Thrown for malformed or ambiguous input. The message refers to options through placeholders such as `<separator>`.
 */
export class CsvProblem extends Error {
  override readonly name = 'CsvProblem'

  describe(names: OptionNames): string {
    return placeholders.reduce((text, option) => text.replaceAll(`<${option}>`, names[option]), this.message)
  }
}
