export const anonymousPrincipal = 'User:ANONYMOUS'

/** The principal that other brokers use. No client can have it, because client principals have the type `User`. */
export const brokerPrincipal = 'Broker:*'

export const principalText = (type: string, name: string): string => `${type}:${name}`

/** Splits a principal into type and name. Only the name may contain a colon. */
export function principalParts(principal: string): { readonly type: string; readonly name: string } {
  const colon = principal.indexOf(':')
  return { type: principal.slice(0, colon), name: principal.slice(colon + 1) }
}
