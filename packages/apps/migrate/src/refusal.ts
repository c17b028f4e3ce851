/** Thrown if the directories cannot be migrated. Each reason is a sentence that includes the fix. */
export class MigrationRefused extends Error {
  override readonly name = 'MigrationRefused'
  readonly reasons: readonly string[]

  constructor(reasons: readonly string[]) {
    super(reasons.join('\n'))
    this.reasons = reasons
  }
}

export function refuse(reason: string): never {
  throw new MigrationRefused([reason])
}

/** The advice for any problem that Kafka repairs on its own. */
export const restartKafka = 'Start the whole Kafka cluster, wait until all replicas are in sync, stop it, and try again'
