export const CONNECTOR_JOB_KIND = 'connector'

/** The config of a job of the kind `connector`. */
export interface ConnectorJob {
  /** As the user wrote it, with secrets in plain text and references unresolved. */
  readonly config: Readonly<Record<string, string>>
}
