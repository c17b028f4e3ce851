import { configKeys, longKey, optional, passwordKey } from '../../config-key.ts'

/** Delegation tokens, which let programs log in on behalf of a user (KIP-48). */
export const delegationTokenKeys = configKeys({
  'delegation.token.secret.key': optional(
    passwordKey({
      defaultValue: '',
      doc: 'Enables delegation tokens. Token passwords are derived from this secret, so it must be the same on all nodes.'
    })
  ),
  'delegation.token.max.lifetime.ms': longKey({
    defaultValue: 604_800_000,
    min: 1,
    doc: 'The maximum lifetime of a delegation token, after which it can no longer be renewed.'
  }),
  'delegation.token.expiry.time.ms': longKey({
    defaultValue: 86_400_000,
    min: 1,
    doc: 'How long a delegation token stays valid if it is not renewed.'
  }),
  'delegation.token.expiry.check.interval.ms': longKey({
    defaultValue: 3_600_000,
    min: 1,
    doc: 'How often expired delegation tokens are removed.'
  })
})
