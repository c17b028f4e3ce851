export interface Report {
  /** One JSON document, for `--json`. Its shape is stable: fields are added, never renamed. */
  readonly json: unknown
  readonly text: string
  /** If false, the command found a problem and exits with code 1. */
  readonly healthy?: boolean
}
