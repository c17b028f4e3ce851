import { type BrokerConfig, formerAuthorizers, type SecurityProtocol, standardAuthorizer } from '@gregor/config'

const key = 'authorizer.class.name'

/** What an operator should know about the authorizer of a config file. `peers`: how nodes speak with each other. */
export function authorizerWarnings({ values, explicit }: BrokerConfig, peers: SecurityProtocol): string[] {
  const name = values[key]
  if (name === '') {
    // Where nodes have certificates, it names them.
    const names = peers === 'SSL' ? [] : ['super.users']
    const idle = [...names, 'allow.everyone.if.no.acl.found'].filter((other) => explicit.has(other))
    return idle.map((other) => `${other} has no effect without ${key}=${standardAuthorizer}`)
  }
  return formerAuthorizers.includes(name) ? [`${key}: ${name} is a former name of ${standardAuthorizer}`] : []
}
