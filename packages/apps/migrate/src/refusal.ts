/** The folders cannot be taken over. Each reason is a sentence with what to do. */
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

/** The remedy for whatever Kafka repairs or finishes by itself. */
export const restartKafka = 'Start the whole Kafka cluster, wait until all replicas are in sync, stop it, and try again'
