import { BrokerPartitionLog, type HttpNode } from '@gregor/http'
import { ErrorCode, errorInfo } from '@gregor/protocol'
import { errors } from '../core/errors.ts'
import { type SchemasLog, schemasTopic, type Term, Unavailable } from './schemas-log.ts'
import { claimTopic, createTopic, topicExists } from './topic-admin.ts'

export class BrokerLog extends BrokerPartitionLog implements SchemasLog {
  readonly #node: HttpNode

  constructor(node: HttpNode) {
    super(node, { topic: schemasTopic, appendError })
    this.#node = node
  }

  override async term(): Promise<Term | undefined> {
    const known = await super.term()
    // Another broker may have created the topic a moment ago.
    if (known !== undefined || !(await topicExists(this.#node))) return known
    const term = await super.term()
    if (term === undefined) throw new Unavailable('it has no leader')
    return term
  }

  create(): Promise<void> {
    return createTopic(this.#node)
  }

  claim(): Promise<void> {
    return claimTopic(this.#node)
  }
}

function appendError(errorCode: number, problem: string): Error {
  if (errorCode === ErrorCode.NOT_ENOUGH_REPLICAS) return new Unavailable(problem)
  if (errorCode === ErrorCode.MESSAGE_TOO_LARGE || errorCode === ErrorCode.RECORD_LIST_TOO_LARGE) {
    return errors.tooLarge(`The change is too large for topic ${schemasTopic}: ${problem}`)
  }
  if (!errorInfo(errorCode).retriable)
    return errors.store(`The write to topic ${schemasTopic} was rejected: ${problem}`)
  return errors.timeout(`The change was not acknowledged, but may still take effect: ${problem}`)
}
