import { permissions, type Route } from '@gregor/http'
import { route } from '../route.ts'
import type { LocalNode } from '../vitals/vitals.ts'
import { describePartitions, describeTopic, listTopics, visibleTopics } from './describe.ts'
import { topicFigures } from './figures.ts'
import { topicGroups } from './groups.ts'
import { describeTier } from './tier.ts'
import { topicOf } from './topic-of.ts'

const topic = 'topics/{topic}'

export const topicsRoutes = (local: LocalNode): readonly Route[] => [
  route.get('topics', "Lists the topics in this broker's metadata.", 'Describe on each topic', (request) =>
    listTopics(request, local)
  ),
  route.get(
    'topic-figures',
    'Returns the size, rate, last write and consumer groups of all topics.',
    'Describe on each topic and group. Sizes also need Describe on the cluster',
    (request) => topicFigures(request, visibleTopics(request))
  ),
  route.get(topic, 'Describes a topic.', 'Describe on the topic', (request) => describeTopic(request, local)),
  route.get(
    `${topic}/figures`,
    'Returns the size, rate, last write and consumer groups of a topic.',
    'Describe on the topic and on each group. The size also needs Describe on the cluster',
    (request) => topicFigures(request, [topicOf(request, permissions.topic.describe)])
  ),
  route.get(
    `${topic}/groups`,
    'Lists the groups that read a topic or have offsets in it, with their lag in that topic.',
    'Describe on the topic and on each group. The lag in seconds also needs Read on the topic',
    topicGroups
  ),
  route.get(
    `${topic}/tier`,
    'Returns the remote size, the upload backlog and the failures of a tiered topic.',
    'Describe on the topic and on the cluster',
    describeTier
  ),
  route.get(
    `${topic}/partitions`,
    'Lists partitions and explains why any replicas are out of sync.',
    'Describe on the topic. Sizes also need Describe on the cluster',
    (request) => describePartitions(request, local)
  )
]
