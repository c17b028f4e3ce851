import type { DeliveriesResponse, GroupResponse, GroupPartition } from '@gregor/console-api/responses'
import {
  Command,
  Empty,
  gregor,
  Loaded,
  query,
  queryField,
  Select,
  Sentence,
  setQuery,
  TextField,
  useResource,
  useSettled,
  withQuery
} from '../../ui/index.ts'
import { partitionName } from './offsets.ts'
import { PartitionStory } from './share.tsx'

export function LookUp({ group: { id, partitions } }: { readonly group: GroupResponse }) {
  const chosen = partitions.find((row) => partitionName(row) === query.value.get('partition')) ?? partitions[0]
  const typed = queryField('offset')
  // Offsets are displayed with commas, and users may paste them in that form.
  const offset = useSettled(typed.value.replaceAll(/[\s,]/g, ''))
  if (chosen === undefined)
    return <Empty title="No partitions">No worker has subscribed to a topic that is visible to you.</Empty>
  const isNumber = /^\d{0,15}$/.test(offset)
  return (
    <>
      <div class="columns">
        <Select
          label="Partition"
          options={partitions.map(partitionName)}
          value={partitionName(chosen)}
          onChange={(partition) => setQuery({ partition })}
        />
        <TextField
          numeric
          label="Offset"
          placeholder="Oldest unfinished record"
          error={isNumber ? undefined : 'The offset must be a whole number.'}
          {...typed}
        />
      </div>
      {isNumber && <Story id={id} place={chosen} offset={offset || undefined} />}
    </>
  )
}

function Story(props: { readonly id: string; readonly place: GroupPartition; readonly offset: string | undefined }) {
  const { id, place, offset } = props
  const { topic, partition } = place
  const resource = useResource<DeliveriesResponse>(withQuery('group/record', { id, topic, partition, offset }))
  return (
    <>
      <Loaded resource={resource}>
        {({ partitions: [found], missing }) => (
          <div class="card" role="status">
            {found === undefined ? (
              <Sentence value={missing[0] ?? withoutLeader(place, offset)} />
            ) : (
              <PartitionStory {...found} {...(offset !== undefined && { label: 'Record' })} />
            )}
          </div>
        )}
      </Loaded>
      <Command
        line={gregor('why', `${partitionName(place)}${offset === undefined ? '' : `@${offset}`}`, '--group', id)}
      />
    </>
  )
}

function withoutLeader({ committed }: GroupPartition, offset: string | undefined): string {
  if (committed !== null && offset !== undefined && BigInt(offset) < BigInt(committed))
    return "The record is done: it is before the group's start offset."
  return 'No worker has fetched from this partition recently, so the record is not acquired. More details are available once a worker fetches.'
}
