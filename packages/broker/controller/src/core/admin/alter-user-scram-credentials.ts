import { groupBy } from '@gregor/base'
import { kinds, type MetadataRecord, principalText, scramMechanismsOf } from '@gregor/metadata'
import { ErrorCode, scramIterations, scramKeys, type ScramMechanism, scramMechanismOf } from '@gregor/protocol'
import type {
  AlterUserScramCredentialsRequest,
  AlterUserScramCredentialsResponseInput,
  ScramCredentialDeletion,
  ScramCredentialUpsertion
} from '@gregor/protocol/messages/alter-user-scram-credentials'
import { type Outcome, refusal, type Refusal } from '../outcome.ts'
import type { ControllerState, OperationContext } from '../state.ts'

type Change = ScramCredentialDeletion | ScramCredentialUpsertion

/** AlterUserScramCredentials (51): adds, replaces and removes credentials, atomically for each user (KIP-554). */
export function alterUserScramCredentials(
  state: ControllerState,
  { deletions, upsertions }: AlterUserScramCredentialsRequest,
  context: Pick<OperationContext, 'random'>
): Outcome<AlterUserScramCredentialsResponseInput> {
  const byUser = groupBy<Change, string>([...deletions, ...upsertions], ({ name }) => name)
  const records: MetadataRecord[] = []
  const results = Array.from(byUser, ([user, changes]) => {
    const found = recordsOf(state, changes, context)
    if (!('code' in found)) records.push(...found, ...orphanedTokenRecords(state, user, changes))
    const { code, message } = 'code' in found ? found : { code: ErrorCode.NONE, message: null }
    return { user, errorCode: code, errorMessage: message }
  })
  if (records.length > 0) records.push(...scramSecretRecords(state, context))
  return { records, response: { results } }
}

/**
 * Creates the cluster secret when the first user is created. Brokers use the secret when they respond to unknown users.
 */
export function scramSecretRecords(
  { image }: Pick<ControllerState, 'image'>,
  { random }: Pick<OperationContext, 'random'>
): MetadataRecord[] {
  return image.scramSecret.get() === undefined ? [kinds.scramSecret.record(random.bytes(32))] : []
}

/** Removing a user's last credential also removes the user's delegation tokens, so that the user cannot log in. */
function orphanedTokenRecords(state: ControllerState, user: string, changes: readonly Change[]): MetadataRecord[] {
  const isRemoved =
    changes.every((change) => !('saltedPassword' in change)) &&
    changes.length === scramMechanismsOf(state.image, user).length
  return isRemoved ? tokenRemovals(state, user) : []
}

export function tokenRemovals({ image }: ControllerState, user: string): MetadataRecord[] {
  return image.delegationTokens
    .values()
    .filter(({ owner }) => owner === principalText('User', user))
    .map(({ id }) => kinds.delegationTokens.record(id, undefined))
}

function recordsOf(
  { image }: ControllerState,
  changes: readonly Change[],
  { random }: Pick<OperationContext, 'random'>
): MetadataRecord[] | Refusal {
  const records: MetadataRecord[] = []
  const seen = new Set<ScramMechanism>()
  for (const change of changes) {
    const { name } = change
    if (name === '') return unacceptable('Username must not be empty')
    const mechanism = scramMechanismOf(change.mechanism)
    if (mechanism === undefined) return refusal(ErrorCode.UNSUPPORTED_SASL_MECHANISM, 'Unknown SCRAM mechanism')
    if (seen.has(mechanism)) {
      return refusal(ErrorCode.DUPLICATE_RESOURCE, 'A user credential cannot be altered twice in the same request')
    }
    seen.add(mechanism)
    if ('saltedPassword' in change) {
      const { iterations, salt, saltedPassword } = change
      if (iterations < scramIterations.min) return unacceptable('Too few iterations')
      if (iterations > scramIterations.max) return unacceptable('Too many iterations')
      const previous = image.scramCredentials.get(name, mechanism)
      const accountId = previous === undefined ? Buffer.from(random.bytes(8)).toString('hex') : previous.accountId
      const credential = { salt, iterations, accountId, ...scramKeys(mechanism, saltedPassword) }
      records.push(kinds.scramCredentials.record(name, mechanism, credential))
    } else if (image.scramCredentials.get(name, mechanism) === undefined) {
      return refusal(ErrorCode.RESOURCE_NOT_FOUND, 'Attempt to delete a user credential that does not exist')
    } else records.push(kinds.scramCredentials.record(name, mechanism, undefined))
  }
  return records
}

const unacceptable = (message: string): Refusal => refusal(ErrorCode.UNACCEPTABLE_CREDENTIAL, message)
