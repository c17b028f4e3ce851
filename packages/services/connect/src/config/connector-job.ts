export const CONNECTOR_JOB_KIND = 'connector'

/** The config of a `connector` job. */
export interface ConnectorJob {
  /** The config as the user wrote it, with secrets in plain text and references unresolved. */
  readonly config: Readonly<Record<string, string>>
  /** For a connector that a link has copied, the masked values that the source gave in the place of secrets. */
  readonly withheld?: Readonly<Record<string, string>> | undefined
}
