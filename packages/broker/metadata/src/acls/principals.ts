/** Whom a client is taken for that does not say who it is. */
export const anonymousPrincipal = 'User:ANONYMOUS'

/** Any other broker. The type is none that a client can have: theirs is always `User`. */
export const brokerPrincipal = 'Broker:*'

/** A principal in Kafka's form, of the two parts that requests have. */
export const principalText = (type: string, name: string): string => `${type}:${name}`

/** The type and the name of a principal; only the name may have a colon. */
export function principalParts(principal: string): { readonly type: string; readonly name: string } {
  const colon = principal.indexOf(':')
  return { type: principal.slice(0, colon), name: principal.slice(colon + 1) }
}
