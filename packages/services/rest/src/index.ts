import type { Route } from '@gregor/http'
import { finished } from './finished.ts'
import { queueRoutes } from './queues/routes.ts'
import { v1Routes } from './v1/routes.ts'
import { v2ConsumerRoutes } from './v2/consumers.ts'
import { v2TopicRoutes } from './v2/topics.ts'
import { v3ClusterRoutes } from './v3/clusters.ts'
import { v3ConfigRoutes } from './v3/configs.ts'
import { v3GroupRoutes } from './v3/groups.ts'
import { v3LagRoutes } from './v3/lags.ts'
import { v3PartitionRoutes } from './v3/partitions.ts'
import { v3ProduceRoutes } from './v3/produce.ts'
import { v3TopicRoutes } from './v3/topics.ts'

export { shareConfigOf } from './queues/share-config.ts'
export { writeRecords } from './writing/topic-writer.ts'

export const restRoutes: readonly Route[] = [
  ...v1Routes,
  ...queueRoutes,
  ...v2TopicRoutes,
  ...v2ConsumerRoutes,
  ...v3ClusterRoutes,
  ...v3ProduceRoutes,
  ...v3TopicRoutes,
  ...v3PartitionRoutes,
  ...v3ConfigRoutes,
  ...v3GroupRoutes,
  ...v3LagRoutes
].map(finished)
