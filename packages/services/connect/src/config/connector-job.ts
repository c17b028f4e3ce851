export const CONNECTOR_JOB_KIND = 'connector'

/** The config of a `connector` job. */
export interface ConnectorJob {
  /** The config as the user wrote it, with secrets in plain text and references unresolved. */
  readonly config: Readonly<Record<string, string>>
}
