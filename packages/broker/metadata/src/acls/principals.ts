export const anonymousPrincipal = 'User:ANONYMOUS'

/** The principal of other brokers. A client cannot use it, because client principals are of type `User`. */
export const brokerPrincipal = 'Broker:*'

export const principalText = (type: string, name: string): string => `${type}:${name}`

/** Splits a principal into type and name. Only the name may contain a colon. */
export function principalParts(principal: string): { readonly type: string; readonly name: string } {
  const colon = principal.indexOf(':')
  return { type: principal.slice(0, colon), name: principal.slice(colon + 1) }
}
