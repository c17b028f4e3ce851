import { describe, expect, test } from '@jest/globals'
import { kinds, scramMechanismsOf, scramUsers } from '@gregor/metadata'
import { ErrorCode, scramKeys } from '@gregor/protocol'
import type { ScramCredentialUpsertion } from '@gregor/protocol/messages/alter-user-scram-credentials'
import { alterUserScramCredentials } from '../../src/core/admin/alter-user-scram-credentials.ts'
import { CoreHarness } from '../support/core-harness.ts'

const salt = Buffer.from('salt')
const saltedPassword = Buffer.from('salted password')
const upsertion = (name: string, more: Partial<ScramCredentialUpsertion> = {}): ScramCredentialUpsertion => ({
  name,
  mechanism: 2,
  iterations: 4096,
  salt,
  saltedPassword,
  ...more
})

class Users {
  readonly controller = new CoreHarness()

  alter(
    upsertions: readonly ScramCredentialUpsertion[],
    deletions: readonly { name: string; mechanism: number }[] = []
  ) {
    const { results } = this.controller.ask((state, context) =>
      alterUserScramCredentials(state, { upsertions, deletions }, context)
    )
    return Object.fromEntries(results.map(({ user, errorCode }) => [user, errorCode]))
  }
}

describe('users', () => {
  test('adding a user does not store the password', () => {
    const users = new Users()
    const { image } = users.controller
    expect(image.scramSecret.get()).toBeUndefined()
    expect(users.alter([upsertion('alice'), upsertion('alice', { mechanism: 1 }), upsertion('Bob, =')])).toEqual({
      alice: 0,
      'Bob, =': 0
    })
    expect(scramUsers(image)).toEqual(['alice', 'Bob, ='])
    expect(scramMechanismsOf(image, 'alice')).toEqual(['SCRAM-SHA-256', 'SCRAM-SHA-512'])
    expect(image.scramCredentials.get('Bob, =', 'SCRAM-SHA-512')).toEqual({
      salt,
      iterations: 4096,
      accountId: expect.any(String),
      ...scramKeys('SCRAM-SHA-512', saltedPassword)
    })
    const secret = image.scramSecret.get()
    expect(secret).toHaveLength(32)
    users.alter([upsertion('eve')])
    expect(image.scramSecret.get()).toEqual(secret)
  })

  test('keep their account id after a password change, but get a new id if they are removed and added again', () => {
    const users = new Users()
    const idAfter = (iterations: number) => {
      users.alter([upsertion('alice', { iterations })])
      return users.controller.image.scramCredentials.get('alice', 'SCRAM-SHA-512')!.accountId
    }
    const first = idAfter(4096)
    expect(idAfter(8192)).toBe(first)
    users.alter([], [{ name: 'alice', mechanism: 2 }])
    expect(idAfter(4096)).not.toBe(first)
  })

  test('lose their delegation tokens when their last credential is removed', () => {
    const users = new Users()
    const token = { requester: 'User:alice', renewers: [], issuedMs: 0, expiryMs: 2 ** 50, maxMs: 2 ** 50 }
    const records = ['alice', 'bob'].map((id) =>
      kinds.delegationTokens.record(id, { ...token, id, owner: `User:${id}` })
    )
    users.controller.ask(() => ({ records, response: undefined }))
    const tokenIds = () => users.controller.image.delegationTokens.values().map(({ id }) => id)
    users.alter([upsertion('alice')])
    users.alter([upsertion('alice', { mechanism: 1 })], [{ name: 'alice', mechanism: 2 }])
    users.alter([upsertion('alice')])
    users.alter([], [{ name: 'alice', mechanism: 1 }])
    expect(tokenIds()).toEqual(['alice', 'bob'])
    users.alter([], [{ name: 'alice', mechanism: 2 }])
    expect(tokenIds()).toEqual(['bob'])
  })

  test('are removed', () => {
    const users = new Users()
    users.alter([upsertion('alice')])
    const deletion = { name: 'alice', mechanism: 2 }
    expect(users.alter([], [deletion])).toEqual({ alice: 0 })
    expect(scramUsers(users.controller.image)).toEqual([])
    expect(users.alter([], [deletion])).toEqual({ alice: ErrorCode.RESOURCE_NOT_FOUND })
  })

  test.each([
    ['an empty name', upsertion(''), ErrorCode.UNACCEPTABLE_CREDENTIAL],
    ['too few iterations', upsertion('u', { iterations: 4095 }), ErrorCode.UNACCEPTABLE_CREDENTIAL],
    ['too many iterations', upsertion('u', { iterations: 16_385 }), ErrorCode.UNACCEPTABLE_CREDENTIAL],
    ['an unknown mechanism', upsertion('u', { mechanism: 3 }), ErrorCode.UNSUPPORTED_SASL_MECHANISM]
  ])('all changes to a user are rejected if one of them has %s', (_, wrong, code) => {
    const users = new Users()
    const right = upsertion(wrong.name, { mechanism: 1 })
    expect(users.alter([right, wrong, upsertion('alice')])).toEqual({ [wrong.name]: code, alice: 0 })
    expect(scramUsers(users.controller.image)).toEqual(['alice'])
  })

  test('can only be changed once per request', () => {
    const users = new Users()
    users.alter([upsertion('alice')])
    const twice = { alice: ErrorCode.DUPLICATE_RESOURCE }
    expect(users.alter([upsertion('alice'), upsertion('alice')])).toEqual(twice)
    expect(users.alter([upsertion('alice')], [{ name: 'alice', mechanism: 2 }])).toEqual(twice)
  })

  test('are stored in a format that older versions preserve when they write snapshots', () => {
    const users = new Users()
    users.alter([upsertion('alice')])
    const { image } = users.controller
    expect(image.toRecords().filter(({ type }) => type === 'config')).toHaveLength(2)
    const copy = image.clone()
    expect(copy.scramCredentials.get('alice', 'SCRAM-SHA-512')).toEqual(
      image.scramCredentials.get('alice', 'SCRAM-SHA-512')
    )
  })
})
