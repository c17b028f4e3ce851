/** The reasons that a front end can give advice for, by naming one of its own settings. */
type Cause =
  | { readonly reason: 'malformed' | 'encoding' | 'json' | 'long-quote' | 'open-quote' }
  | { readonly reason: 'not-utf8'; readonly word: string }
  | { readonly reason: 'binary'; readonly format: 'avro' | 'parquet' }
  | { readonly reason: 'long-line'; readonly line: number; readonly bytesMax: number }
  | { readonly reason: 'separator' | 'header' | 'no-header' | 'single-column' | 'row-width' | 'column-name' }
  | { readonly reason: 'two-headers'; readonly line: number; readonly otherLine: number }
  | { readonly reason: 'not-data'; readonly headerLine: number }
  | { readonly reason: 'unknown-column' | 'decimal-mark' | 'date-order' }

/** Why a text file or one of its rows cannot be read. The message names no setting. */
export type TextProblem = Cause & { readonly message: string }

export const malformed = (message: string): TextProblem => ({ reason: 'malformed', message })

/** The rest of the input cannot be read. */
export class UnreadableText extends Error {
  override readonly name = 'UnreadableText'
  readonly problem: TextProblem

  constructor(problem: TextProblem) {
    super(problem.message)
    this.problem = problem
  }
}
