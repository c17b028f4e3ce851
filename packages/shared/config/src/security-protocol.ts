/** The listener security protocols. The names are the same as in Kafka. */
export const securityProtocols = ['PLAINTEXT', 'SSL', 'SASL_PLAINTEXT', 'SASL_SSL'] as const
export type SecurityProtocol = (typeof securityProtocols)[number]

/** Parses the pairs of `listener.security.protocol.map`. The protocol names are not validated. */
export function listenerProtocols(text: string): ReadonlyMap<string, string> {
  const pairs = text.split(',').map((pair) => pair.trim().split(':'))
  return new Map(pairs.map(([name = '', protocol = '']) => [name.toUpperCase(), protocol.toUpperCase()]))
}
