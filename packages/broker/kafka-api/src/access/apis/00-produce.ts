import { ErrorCode, errorInfo } from '@gregor/protocol'
import type { ProduceRequest, ProduceResponseInput } from '@gregor/protocol/messages/produce'
import { transactionOfBatch } from '../../transactions/transactional-entries.ts'
import { type Access, splitItems } from '../access.ts'
import { topic, transactionalId } from '../permissions.ts'
import { topicRefusal } from '../topic-access.ts'

const TOPIC_IDS_VERSION = 13

/**
 * If any batch is transactional, the whole request is rejected unless the client is authorized to use the transactional
 * id (CVE-2018-17196).
 */
export const produceAccess: Access<ProduceRequest, ProduceResponseInput> = {
  needs: [{ permissions: [topic.write] }, { permissions: [transactionalId.write], when: 'transactional batches' }],
  guard: (call) => {
    const { request, client, refuse, context } = call
    if (isTransactional(request)) {
      const id = request.transactionalId
      if (id === null) return refuse(missingTransactionalId)
      const refusal = client.check(transactionalId.write, id)
      if (refusal !== undefined) return refuse(refusal)
    }
    const byId = context.apiVersion >= TOPIC_IDS_VERSION
    return splitItems(call, { items: 'topicData', answers: 'responses' }, ({ name, topicId: id }) =>
      topicRefusal(call, topic.write, byId ? { id } : { name })
    )
  }
}

const missingTransactionalId = {
  errorCode: ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
  errorMessage: errorInfo(ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED).message
}

function isTransactional({ topicData }: ProduceRequest): boolean {
  return topicData.some(({ partitionData }) =>
    partitionData.some(({ records }) => records !== null && transactionOfBatch(records) !== undefined)
  )
}
