import { ErrorCode } from '@gregor/protocol'
import { InitProducerIdApi } from '@gregor/protocol/messages/init-producer-id'
import type { Client } from '../client/client.ts'
import { checkCode } from '../history/codes.ts'
import type { LogHistory } from '../history/log-history.ts'
import type { ProducerIdentity } from '../transactions/transaction.ts'

/** Requests a new producer id, retrying until a broker provides one. */
export function requestIdentity(client: Client, history: LogHistory, done: (identity: ProducerIdentity) => void): void {
  const options = {
    api: InitProducerIdApi,
    version: 5,
    message: { transactionalId: null, transactionTimeoutMs: 60_000 }
  }
  const attempt = (): void =>
    client.request(client.anyBroker(), options, (response) => {
      if (response !== undefined) checkCode('InitProducerId', response.errorCode, client.name)
      if (response?.errorCode !== ErrorCode.NONE) return client.pause(attempt)
      const { producerId, producerEpoch } = response
      history.gotProducerId(producerId, client.name)
      done({ producerId, producerEpoch })
    })
  attempt()
}
