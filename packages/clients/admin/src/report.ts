/** The result of a command, for programs and for people. */
export interface Report {
  /** One JSON document, for `--json`. Its shape is stable: fields are added, never renamed. */
  readonly json: unknown
  /** For people; without the last line break. */
  readonly text: string
  /** False: the command found a problem, and ends with exit code 1. */
  readonly healthy?: boolean
}
