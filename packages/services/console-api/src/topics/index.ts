import { json, permissions, type Route } from '@gregor/http'
import type { LocalNode } from '../vitals/vitals.ts'
import { describePartitions, describeTopic, listTopics, visibleTopics } from './describe.ts'
import { topicFigures } from './figures.ts'
import { describeTier } from './tier.ts'
import { topicOf } from './topic-of.ts'

const topics = '/console/api/topics'
const topic = `${topics}/{topic}`

export const topicsRoutes = (local: LocalNode): readonly Route[] => [
  {
    method: 'GET',
    path: topics,
    doc: 'Lists topics from the metadata of this broker.',
    permission: 'Describe on each topic',
    handle: (request) => json(listTopics(request))
  },
  {
    method: 'GET',
    path: '/console/api/topic-figures',
    doc: 'Returns the size, rate, last write and consumer groups of all topics.',
    permission: 'Describe on each topic and group, and on the cluster for sizes',
    handle: async (request) => json(await topicFigures(request, visibleTopics(request)))
  },
  {
    method: 'GET',
    path: topic,
    doc: 'Describes a topic.',
    permission: 'Describe on the topic',
    handle: (request) => json(describeTopic(request))
  },
  {
    method: 'GET',
    path: `${topic}/figures`,
    doc: 'Returns the size, rate, last write and consumer groups of a topic.',
    permission: 'Describe on the topic and each group, and on the cluster for the size',
    handle: async (request) => json(await topicFigures(request, [topicOf(request, permissions.topic.describe)]))
  },
  {
    method: 'GET',
    path: `${topic}/tier`,
    doc: 'Returns the remote size, the upload backlog and the failures of a tiered topic.',
    permission: 'Describe on the topic and on the cluster',
    handle: async (request) => json(await describeTier(request))
  },
  {
    method: 'GET',
    path: `${topic}/partitions`,
    doc: 'Lists partitions, with the reason for each replica that is not in sync.',
    permission: 'Describe on the topic, and on the cluster for sizes',
    handle: async (request) => json(await describePartitions(request, local))
  }
]
