import type { Call } from '@gregor/admin'
import * as s from '@gregor/admin/schema'
import {
  anonymousPrincipal,
  isCredential,
  isForeignSetting,
  isQuota,
  kinds,
  scramUsers,
  settingsStoredBy,
  settingText
} from '@gregor/metadata'
import { scramMechanismNames } from '@gregor/protocol'
import { nodeCall, permissions } from '@gregor/runtime/calls'
import type { LinkPorts } from '../ports.ts'
import type { SourceCallContext } from './source-call.ts'

const result = s.object({
  users: s.array(s.string()),
  /** Null if they are withheld. */
  credentials: s.nullable(
    s.array(s.object({ user: s.string(), mechanism: s.oneOf(scramMechanismNames), stored: s.string() }))
  ),
  /** The `settingText` of the quotas and credentials that this cluster keeps copying from the one that asks. */
  copiedFromCaller: s.array(s.string()),
  hasQuotas: s.boolean(),
  delegationTokens: s.integer()
})

export type SourceUsers = s.Infer<typeof result>

export const usersCall: Call<{ readonly clusterId: string }, SourceUsers> = {
  name: 'source.users',
  runsOn: 'any broker',
  permission: { cluster: 'Describe' },
  input: s.object({ clusterId: s.string() }),
  result
}

/** Tells a link about this cluster's users, and what else it needs to copy them and their quotas. */
export const serveUsers = ({ image }: Pick<LinkPorts, 'image'>) =>
  nodeCall({
    ...usersCall,
    run({ caller }: SourceCallContext, { clusterId }): SourceUsers {
      const maySeeSecrets = caller.principal !== anonymousPrincipal && caller.may(permissions.cluster.alter)
      const maySeeQuotas = caller.may(permissions.cluster.describeConfigs)
      const copied = image.links
        .values()
        .filter((link) => link.sourceClusterId === clusterId && link.state !== 'ended')
        .flatMap(({ name }) => settingsStoredBy(image, name).filter((id) => !isForeignSetting(image, name, id)))
        .filter((id) => (isQuota(id) ? maySeeQuotas : isCredential(id)))
      const credentials = image.scramCredentials
        .entries()
        .map(([user, mechanism, value]) => ({ user, mechanism, stored: kinds.scramCredentials.value.encode(value) }))
      return {
        users: scramUsers(image),
        credentials: maySeeSecrets ? credentials : null,
        copiedFromCaller: copied.map(settingText),
        hasQuotas: image.quotas.entries().length > 0,
        delegationTokens: image.delegationTokens.values().length
      }
    }
  })
