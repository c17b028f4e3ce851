import type { Clock, Logger, Random, Scheduler } from '@gregor/base'
import type { MechanismSettings, SaslSettings } from '@gregor/config'
import { oauthBearerMechanism } from './oauth-bearer.ts'
import { plainMechanism } from './plain.ts'
import type { SaslListener } from './sasl-authenticator.ts'
import type { SaslMechanism } from './sasl-mechanism.ts'
import { scramExchange } from './scram.ts'
import type { ScramUsers } from './scram-users.ts'
import type { TokenLogins } from './token-logins.ts'

interface Ports {
  readonly users: ScramUsers
  /** Undefined if delegation tokens are disabled. */
  readonly delegationTokens: TokenLogins | undefined
  readonly random: Random
  readonly clock: Clock
  readonly scheduler: Scheduler
  readonly logger: Logger
}

export function createSaslListener({ mechanisms, ...limits }: SaslSettings, ports: Ports): SaslListener {
  return { ...limits, mechanisms: mechanisms.map((settings) => createMechanism(settings, ports)) }
}

function createMechanism(settings: MechanismSettings, ports: Ports): SaslMechanism {
  if (settings.name === 'OAUTHBEARER') return oauthBearerMechanism({ ...settings, ...ports })
  const { name, lifetimeMs, accounts } = settings
  const { users, delegationTokens, random } = ports
  if (name === 'PLAIN') return plainMechanism({ accounts, lifetimeMs, key: random.bytes(32) })
  return {
    name,
    lifetimeMs,
    begin: () =>
      scramExchange({
        mechanism: name,
        nonce: Buffer.from(random.bytes(18)).toString('base64url'),
        tokenOf: delegationTokens && ((id) => delegationTokens.find(id, name)),
        credentialOf: (user) => users.credential(user, name),
        decoyOf: (user) => users.decoy(user, name),
        removalOf: (user) => users.removalOf(user, name)
      })
  }
}
