import { chunksOf, groupBy } from '@gregor/base'
import { count, listText } from '@gregor/base/format'
import { type ClientContext, type Cluster, unlessFailed } from '@gregor/client'
import {
  isCredential,
  isForeignSetting,
  isQuota,
  kinds,
  type Link,
  scramMechanismsOf,
  type Setting,
  settingChanges,
  type SettingId,
  settingsStoredBy,
  settingText,
  storedSetting
} from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import { DescribeDelegationTokenApi } from '@gregor/protocol/messages/describe-delegation-token'
import { DescribeUserScramCredentialsApi } from '@gregor/protocol/messages/describe-user-scram-credentials'
import { callSource } from '../../served/source-call.ts'
import { type SourceUsers, usersCall } from '../../served/users.ts'
import { locally, type Problem, type Round, type Task } from '../task.ts'
import { invalidQuotas, quotaText, readQuotas } from './quotas.ts'
import { type SettingPorts, storeSettings, UPGRADE_FIRST } from './store-settings.ts'

/** The number of users and quota entities in one request to the controller. */
const RESOURCES_PER_CHANGE = 500

/** What the source had in the last round. */
interface Found extends SourceUsers {
  /** False for Kafka, and for a Gregor that is too old to give credentials. */
  readonly isGregor: boolean
  readonly quotas: readonly Setting[] | undefined
}

/** Copies users and quotas. It changes and removes only those that it has created. */
export class UserCopier implements Task {
  readonly intervalMs = 2000
  readonly #ports: SettingPorts
  readonly #usersInAcls: () => readonly string[]
  #found: Found | undefined
  #wanted: readonly Setting[] = []
  /** Why this cluster rejects a quota, by `settingText`. */
  #invalid = new Map<string, string>()
  #needsUpgrade = false

  constructor(ports: SettingPorts, usersInAcls: () => readonly string[]) {
    this.#ports = ports
    this.#usersInAcls = usersInAcls
  }

  isNeeded = (link: Link): boolean => link.state === 'running' && link.copiesAcls

  missingUsers(): string[] {
    const users = new Set([...this.#usersInAcls(), ...(this.#found?.users ?? [])])
    return [...users].filter((user) => scramMechanismsOf(this.#ports.image, user).length === 0).sort()
  }

  async run({ link, source }: Round): Promise<Problem[]> {
    const { image, local } = this.#ports
    const found = await readSource(source, image.clusterId ?? '')
    const users = new Set(found.users)
    const credentials = found.credentials?.map(({ user, mechanism, stored }) =>
      kinds.scramCredentials.record(user, mechanism, kinds.scramCredentials.value.decode(stored, user))
    )
    // While links run in both directions, the source's copy of what was removed here must not bring it back.
    const echoes = new Set(found.copiedFromCaller)
    const wanted = [...(credentials ?? []), ...(found.quotas ?? [])].filter((one) => !echoes.has(settingText(one)))
    // What cannot be read now stays as it is.
    const isKnown = (id: SettingId): boolean =>
      isQuota(id)
        ? found.quotas !== undefined || !found.hasQuotas
        : isCredential(id) && found.isGregor && (credentials !== undefined || !users.has(id.resourceName))
    const stored = settingsStoredBy(image, link.name).filter((id) => isKnown(id) && !echoes.has(settingText(id)))
    const invalid = new Map<string, string>()
    let needsUpgrade = false
    const changes = groupBy(settingChanges(image, link.name, { wanted, stored }), ({ resourceName }) => resourceName)
    for (const chunk of chunksOf([...changes.values()], RESOURCES_PER_CHANGE)) {
      const added = chunk.flat().filter((one) => isQuota(one) && one.value !== undefined)
      const rejected = await locally("check the source's quotas", invalidQuotas(local.cluster, added))
      for (const [quota, reason] of rejected) invalid.set(settingText(quota), reason)
      const valid = chunk.flat().filter((one) => !rejected.has(one))
      if (!(await locally("store the source's users and quotas", storeSettings(this.#ports, link.name, valid))))
        needsUpgrade = true
    }
    this.#found = found
    this.#wanted = wanted
    this.#invalid = invalid
    this.#needsUpgrade = needsUpgrade
    return []
  }

  differences({ name }: Link): Problem[] {
    const { image } = this.#ports
    const found = this.#found
    if (found === undefined) return []
    const differing = this.#wanted.filter((setting) => storedSetting(image, setting) !== setting.value)
    const own = differing.filter((setting) => isForeignSetting(image, name, setting))
    const late = this.#needsUpgrade ? differing.filter((setting) => !isForeignSetting(image, name, setting)) : []
    const withReason = (quota: Setting): string[] => {
      const reason = this.#invalid.get(settingText(quota))
      return reason === undefined ? [] : [`${quotaText(quota)} (${reason})`]
    }
    return [
      ...naming(usersOf(own), {
        code: 'user-differs',
        message: 'This cluster has its own users with these names, whose passwords may differ from those at the source',
        nextStep:
          "To use the source's password, remove the user here with `gregor users remove`. The link then copies it."
      }),
      ...naming(own.filter(isQuota).map(quotaText), {
        code: 'quota-differs',
        message: 'This cluster has its own values for these quotas of the source',
        nextStep: "To use the source's value, remove the quota here. The link then copies it."
      }),
      ...naming(differing.flatMap(withReason), {
        code: 'quota-not-copied',
        message: 'This cluster does not accept these quotas of the source',
        nextStep: 'Replace them at the source, or set quotas with the same effect here.'
      }),
      ...naming([...usersOf(late), ...late.filter(isQuota).map(quotaText)], {
        code: 'upgrade-unfinished',
        message: 'These users and quotas are not copied yet',
        nextStep: UPGRADE_FIRST
      }),
      ...(found.credentials === null ? this.#withoutPasswords(name, found) : []),
      ...(found.quotas === undefined && found.hasQuotas ? [quotasUnread] : []),
      ...(found.delegationTokens === 0 ? [] : [tokensNotCopied(found.delegationTokens)])
    ]
  }

  #withoutPasswords(link: string, { isGregor, users }: Found): Problem[] {
    const listed = new Set(users)
    // Kafka may have users that it does not list, in a JAAS file for example.
    const missing = this.missingUsers().filter((user) => !isGregor || listed.has(user))
    const grant = "give the link a user that logs in and has Alter on the source's cluster"
    const add = 'If they log in with a password, add them with `gregor users add` before their clients move'
    return [
      ...naming(missing, {
        code: 'missing-users',
        message: 'These users of the source have no password in this cluster',
        nextStep: isGregor ? `${add}, or ${grant}.` : `${add}. The source does not give out passwords.`
      }),
      ...naming(usersOf(settingsStoredBy(this.#ports.image, link)), {
        code: 'user-differs',
        message: 'The passwords of these users can no longer be read from the source, and may have changed',
        nextStep: `Set their passwords here, or ${grant}.`
      })
    ]
  }
}

const usersOf = (settings: readonly SettingId[]): string[] =>
  [...new Set(settings.filter(isCredential).map(({ resourceName }) => resourceName))].sort()

const naming = (names: readonly string[], problem: Problem): Problem[] =>
  names.length === 0 ? [] : [{ ...problem, message: `${problem.message}: ${listText(names)}.` }]

const quotasUnread: Problem = {
  code: 'quotas-not-read',
  message: "The source's quotas are not copied, because the link cannot read them.",
  nextStep:
    "At the source, grant the link's user DescribeConfigs on the cluster. Before Kafka 2.6, set the quotas here by hand."
}

const tokensNotCopied = (tokens: number): Problem => ({
  code: 'tokens-not-copied',
  message: `The source has ${count(tokens, 'delegation token')}, which cannot be used in this cluster.`,
  nextStep: 'Create new tokens here for the clients that log in with one.'
})

async function readSource(source: ClientContext, clusterId: string): Promise<Found> {
  const { cluster } = source
  // The call comes first. Otherwise, a quota that the source removes in between would not be known as a copy.
  const answer = await callSource(source, usersCall, { clusterId })
  const quotas = await readQuotas(cluster)
  if (answer !== undefined) return { ...answer, isGregor: true, quotas }
  const [users, delegationTokens] = [await scramUsersAt(cluster), await tokensAt(cluster)]
  return { isGregor: false, users, credentials: null, copiedFromCaller: [], quotas, hasQuotas: true, delegationTokens }
}

/** A source before Kafka 2.7 cannot list its users (KIP-554), and a hosted source may refuse to. */
async function scramUsersAt(cluster: Cluster): Promise<string[]> {
  const response = await unlessFailed(cluster.request(DescribeUserScramCredentialsApi, { users: null }))
  return response?.results.filter(({ errorCode }) => errorCode === ErrorCode.NONE).map(({ user }) => user) ?? []
}

/** Counts the tokens that the link's user may describe. */
const tokensAt = async (cluster: Cluster): Promise<number> =>
  (await unlessFailed(cluster.request(DescribeDelegationTokenApi, { owners: null })))?.tokens.length ?? 0
