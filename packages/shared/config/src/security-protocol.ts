/** What a listener speaks, with Kafka's names. */
export const securityProtocols = ['PLAINTEXT', 'SSL', 'SASL_PLAINTEXT', 'SASL_SSL'] as const
export type SecurityProtocol = (typeof securityProtocols)[number]

/** The pairs of `listener.security.protocol.map`. Nothing says that these protocols exist. */
export function listenerProtocols(text: string): ReadonlyMap<string, string> {
  const pairs = text.split(',').map((pair) => pair.trim().split(':'))
  return new Map(pairs.map(([name = '', protocol = '']) => [name.toUpperCase(), protocol.toUpperCase()]))
}
