import type { TopicPorts } from './ports.ts'
import type {
  DeletedTopic,
  RecoveredTopic,
  RecoveryOptions,
  RestoreReport,
  RestoreRequest
} from './recovery-reports.ts'
import { restore } from './restore.ts'
import { deletedTopics, undelete } from './undelete.ts'

/** Recovers topics from the bucket. Any broker can read the bucket, but the controller has the final say. */
export interface TopicRecovery {
  deletedTopics(): DeletedTopic[]
  undelete(topic: DeletedTopic, options: RecoveryOptions): Promise<RecoveredTopic | undefined>
  restore(request: RestoreRequest): Promise<RestoreReport>
}

export const topicRecovery = (ports: TopicPorts): TopicRecovery => ({
  deletedTopics: () => deletedTopics(ports),
  undelete: (topic, options) => undelete(ports, topic, options),
  restore: (request) => restore(ports, request)
})
