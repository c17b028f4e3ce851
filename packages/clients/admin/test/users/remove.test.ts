import { ErrorCode } from '@gregor/protocol'
import { expect, test } from '@jest/globals'
import type { Address } from '../../../client/src/address.ts'
import { Cluster } from '../../../client/src/cluster.ts'
import type { Connection } from '../../../client/src/connection.ts'
import { removeUser } from '../../src/users/remove.ts'
import type { Session } from '../../src/session.ts'

test("removing a user fails if the user's credentials cannot be read", async () => {
  // The error may apply to the whole request, without a result for each user.
  const refused = {
    errorCode: ErrorCode.CLUSTER_AUTHORIZATION_FAILED,
    errorMessage: 'User:bob lacks a right',
    results: []
  }
  const dial = (address: Address): Promise<Connection> => {
    const request = () => Promise.resolve(refused)
    return Promise.resolve({ address, served: new Map(), open: true, request, close() {} } as unknown as Connection)
  }
  const session: Partial<Session> = { cluster: new Cluster({ bootstrap: [{ host: 'broker', port: 1 }], dial }) }
  await expect(removeUser.run(session as Session, { user: 'alice' })).rejects.toThrow(
    'user alice was not removed: User:bob lacks a right'
  )
})
