import { describeStreamsGroup, inputTopicsOf } from '@gregor/admin/groups'
import { HttpError, type HttpRequest, permissions } from '@gregor/http'
import type { Subtopology, TopologyDescriptionNode } from '@gregor/protocol/messages/streams-group-describe'
import type { TopologyResponse } from './responses.ts'
import { layOut, type Processor } from './topology-layout.ts'

/** A subtopology with more processors than this is drawn as a single node. */
const PROCESSORS_MAX = 200

export async function describeTopology({ caller, session }: HttpRequest, id: string): Promise<TopologyResponse> {
  caller.require(permissions.group.describe, id)
  const coordinator = await session.cluster.at(await session.cluster.coordinatorOf(id, session.pause))
  const group = await describeStreamsGroup(coordinator, id, true)
  if (group === undefined) throw new HttpError(404, `There is no streams group ${id}.`)
  const description = group.topologyDescription
  const subtopologies = (group.topology?.subtopologies ?? []).map((subtopology) => {
    const { subtopologyId } = subtopology
    const { nodes = [] } = description?.subtopologies.find((each) => each.subtopologyId === subtopologyId) ?? {}
    const isDrawn = nodes.length > 0 && nodes.length <= PROCESSORS_MAX
    const processors = isDrawn ? nodes.map((node) => withFullNames(node, subtopology, id)) : [summaryOf(subtopology)]
    return { id: subtopologyId, nodes: layOut(processors) }
  })
  const globalStores = (description?.globalStores ?? []).map(({ source, processor }) =>
    layOut([source, processor].map((node) => ({ ...node, sinkTopics: [] })))
  )
  return { isDescribed: description !== null, subtopologies, globalStores }
}

/** The description names repartition topics without their application id prefix. This adds the prefix. */
function withFullNames(node: TopologyDescriptionNode, subtopology: Subtopology, group: string): Processor {
  const known = [...inputTopicsOf(subtopology), ...subtopology.repartitionSinkTopics]
  const fullName = (topic: string): string =>
    !known.includes(topic) && known.includes(`${group}-${topic}`) ? `${group}-${topic}` : topic
  const sinkTopics = node.sinkTopic === null ? [] : [fullName(node.sinkTopic)]
  return { ...node, sourceTopics: node.sourceTopics.map(fullName), sinkTopics }
}

const summaryOf = (subtopology: Subtopology): Processor => ({
  name: `Subtopology ${subtopology.subtopologyId}`,
  sourceTopics: inputTopicsOf(subtopology),
  sinkTopics: subtopology.repartitionSinkTopics,
  stores: subtopology.stateChangelogTopics.map(({ name }) => name),
  successors: []
})
