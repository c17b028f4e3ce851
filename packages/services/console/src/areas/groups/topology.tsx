import type { GroupResponse, TopologyResponse } from '@gregor/console-api/responses'
import {
  Badge,
  type Column,
  Dash,
  Loaded,
  plural,
  Section,
  Table,
  Text,
  useResource,
  withQuery
} from '../../ui/index.ts'
import { Graph } from './topology-graph.tsx'
import { Behind, Lag } from './words.tsx'

type Streams = NonNullable<GroupResponse['streams']>
type Subtopology = Streams['subtopologies'][number]
type Task = Subtopology['tasks'][number]

/** Shows each subtopology of a streams group as a graph, next to its tasks. */
export function Topology({ group }: { readonly group: GroupResponse }) {
  const resource = useResource<TopologyResponse>(withQuery('group/topology', { id: group.id }), { everyMs: 10_000 })
  const { subtopologies } = group.streams!
  return (
    <Loaded resource={resource}>
      {(topology) => (
        <>
          {!topology.isDescribed && (
            <p class="muted">
              Processors and output topics are shown while an application with Kafka Streams 4.4 or later is running.
            </p>
          )}
          {subtopologies.map((subtopology) => {
            const { id, tasks, changelogTopics } = subtopology
            const summary = `${plural(tasks.length, 'task')}, ${changelogTopics.length > 0 ? 'stateful' : 'stateless'}`
            const { nodes } = topology.subtopologies.find((each) => each.id === id) ?? {}
            return (
              <Section key={id} title={`Subtopology ${id}`} summary={summary}>
                <div class="subtopology">
                  {nodes && <Graph label={`Subtopology ${id}`} nodes={nodes} noteOn={topicNote(group)} />}
                  {tasks.length > 0 && <Tasks group={group} subtopology={subtopology} />}
                </div>
              </Section>
            )
          })}
          {topology.globalStores.map((nodes, index) => (
            <Section key={index} title="Global store" summary="Every instance keeps a full copy.">
              <Graph label={`Global store ${index}`} nodes={nodes} noteOn={() => 'Topic'} />
            </Section>
          ))}
        </>
      )}
    </Loaded>
  )
}

/** Says which subtopologies a repartition topic connects. */
const topicNote =
  ({ streams }: GroupResponse) =>
  (topic: string): string => {
    const { subtopologies, missingSourceTopics, missingInternalTopics } = streams!
    if ([...missingSourceTopics, ...missingInternalTopics].includes(topic)) return 'Topic does not exist'
    const [writers, readers] = (['repartitionSinkTopics', 'inputTopics'] as const).map((side) =>
      subtopologies.flatMap((each) => (each[side].includes(topic) ? each.id : [])).join(', ')
    )
    return writers === '' ? 'Topic' : `Repartitions from subtopology ${writers} to ${readers}`
  }

function Tasks({ group, subtopology }: { readonly group: GroupResponse; readonly subtopology: Subtopology }) {
  const { id, tasks, changelogTopics } = subtopology
  const clients = new Map(group.members.map((member) => [member.id, member.clientId]))
  // Kafka Streams appends this suffix to the name of each thread.
  const thread = (member: string) => <Text value={(clients.get(member) ?? member).replace(/-consumer$/, '')} />
  const figures = ({ lag, lagSeconds, isUpperBound }: Task) =>
    ({ lag: lag === null ? null : String(lag), lagSeconds, bound: isUpperBound ? 'upTo' : 'exact' }) as const
  const standbyColumn: Column<Task> = {
    title: 'Standby',
    cell: ({ standbys, warmups }) =>
      standbys.length + warmups.length === 0 ? (
        <Dash />
      ) : (
        [...standbys, ...warmups].map((member) => (
          <p key={member}>
            {thread(member)} {warmups.includes(member) && <Badge tone="info">Warming up</Badge>}
          </p>
        ))
      )
  }
  const columns: readonly Column<Task>[] = [
    { title: 'Task', kind: 'narrow', cell: ({ partition }) => <Text mono value={`${id}_${partition}`} /> },
    { title: 'Active', cell: ({ active }) => (active === null ? <Dash /> : thread(active)) },
    ...(changelogTopics.length > 0 ? [standbyColumn] : []),
    { title: 'Lag', kind: 'number', sortBy: ({ lag }) => lag ?? -1, cell: (task) => <Lag {...figures(task)} /> },
    { title: 'Behind by', kind: 'number', cell: (task) => <Behind {...figures(task)} /> }
  ]
  return (
    <Table
      label={`Tasks of subtopology ${id}`}
      columns={columns}
      rows={tasks}
      rowKey={({ partition }) => partition}
      pageSize={20}
    />
  )
}
