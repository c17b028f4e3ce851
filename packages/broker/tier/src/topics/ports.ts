import type { BrokerId, Clock, Logger, Scheduler } from '@gregor/base'
import type { BrokerConfig } from '@gregor/config'
import type { ControllerClient, ControllerNode } from '@gregor/controller'
import type { ClusterPrefix } from '../cluster-prefix.ts'

export interface TopicPorts {
  readonly nodeId: BrokerId
  readonly config: BrokerConfig
  readonly prefix: ClusterPrefix
  readonly controller: Pick<ControllerNode, 'image' | 'isActive' | 'leaderId'> & {
    readonly client: Pick<ControllerClient, 'changeTier'>
  }
  readonly clock: Clock
  readonly scheduler: Scheduler
  readonly logger: Logger
}
