import type { KafkaError } from '@gregor/client'

/** The client package does not know about command-line flags, so the CLI passes in any advice that mentions a flag. */
export const dialAdvice = {
  timeout: 'use --timeout to wait longer',
  tls: 'use --command-config to set up TLS'
}

export function bootstrapAdvice(failures: readonly KafkaError[]): string {
  const other = 'use --bootstrap or GREGOR_BOOTSTRAP to connect to other brokers'
  // The server closed the connection or responded in another protocol, so it is clearly running.
  if (failures.some(({ reason }) => reason === 'wrong-protocol')) return other
  return `is the cluster running? Start one on this machine with \`npm start\`, or ${other}`
}
