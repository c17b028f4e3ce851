const placeholders = ['headerLine', 'separator', 'columns', 'ignoreColumn', 'decimalMark', 'readAsJson'] as const

/** What a front end calls the options that fix a problem, such as its flags or its config keys. */
export type OptionNames = Readonly<Record<(typeof placeholders)[number], string>>

/** Input that is malformed or ambiguous. The message names options with placeholders, such as `<separator>`. */
export class CsvProblem extends Error {
  override readonly name = 'CsvProblem'

  describe(names: OptionNames): string {
    return placeholders.reduce((text, option) => text.replaceAll(`<${option}>`, names[option]), this.message)
  }
}
