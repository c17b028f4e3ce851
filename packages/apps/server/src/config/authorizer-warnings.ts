import { type BrokerConfig, formerAuthorizers, type SecurityProtocol, standardAuthorizer } from '@gregor/config'

const key = 'authorizer.class.name'

/** `peers` is the security protocol between nodes. */
export function authorizerWarnings({ values, explicit }: BrokerConfig, peers: SecurityProtocol): string[] {
  const name = values[key]
  if (name === '') {
    // With TLS between nodes, super.users also identifies the nodes, so it matters even without an authorizer.
    const names = peers === 'SSL' ? [] : ['super.users']
    const ineffective = [...names, 'allow.everyone.if.no.acl.found'].filter((other) => explicit.has(other))
    return ineffective.map((other) => `${other} has no effect without ${key}=${standardAuthorizer}`)
  }
  return formerAuthorizers.includes(name) ? [`${key}: ${name} is a former name of ${standardAuthorizer}`] : []
}
