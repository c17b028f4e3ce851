import type { PlacementResponse, ReassignmentRow } from '@gregor/console-api/responses'
import { useSignal } from '@preact/signals'
import {
  ActDialog,
  api,
  Callout,
  Checkbox,
  commandLine,
  Facts,
  notify,
  path,
  plural,
  TextField,
  useResource,
  useSettled
} from '../../ui/index.ts'
import { partitionName } from '../groups/offsets.ts'

type PartitionRef = Pick<ReassignmentRow, 'topic' | 'partition'>
type Brokers = readonly number[]

type DialogProps = { readonly bootstrap: string }

const brokersText = (ids: Brokers): string => `${ids.length === 1 ? 'broker' : 'brokers'} ${ids.join(', ')}`

const pathOf = ({ topic, partition }: PartitionRef): string => path`reassignments/${topic}/${partition}`

const reassignmentPath = (place: PartitionRef): string => `/admin/v1/${pathOf(place)}`

const moveTo = (place: PartitionRef, brokers: Brokers): Promise<void> =>
  api.put(reassignmentPath(place), { replicas: brokers })

function commandOf({ topic, partition }: PartitionRef, replicas: Brokers, bootstrap: string, flags: string): string {
  const plan = commandLine('echo', JSON.stringify({ version: 1, partitions: [{ topic, partition, replicas }] }))
  const tool = commandLine('kafka-reassign-partitions.sh', '--bootstrap-server', bootstrap)
  return `${plan} > move.json\n${tool} --reassignment-json-file move.json ${flags}`
}

export function MoveDialog({ bootstrap }: DialogProps) {
  const typed = useSignal({ topic: '', partition: '0' })
  const chosen = useSignal<Brokers | undefined>(undefined)
  const place = { topic: typed.value.topic.trim(), partition: Number(typed.value.partition) }
  const isSettled = useSettled(typed.value) === typed.value && place.topic !== ''
  const { data, error } = useResource<PlacementResponse>(isSettled ? pathOf(place) : undefined, { everyMs: 0 })
  const before = data?.replicas ?? []
  const after = chosen.value ?? before
  const field = (name: keyof PartitionRef) => ({
    value: typed.value[name],
    onChange(text: string) {
      typed.value = { ...typed.value, [name]: text }
      chosen.value = undefined
    }
  })
  async function move(): Promise<void> {
    await moveTo(place, after)
    notify(`${partitionName(place)} is moving to ${brokersText(after)}.`, { undo: () => moveTo(place, before) })
  }
  return (
    <ActDialog
      title="Move a partition"
      act={data ? `Move ${partitionName(place)}` : 'Move'}
      command={commandOf(place, after, bootstrap, '--execute --additional')}
      disabled={after.length === 0 || after.join() === before.join()}
      onAct={move}
    >
      <div class="columns">
        <TextField label="Topic" error={error?.message} {...field('topic')} />
        <TextField label="Partition" numeric {...field('partition')} />
      </div>
      {data && <BrokerChoice placement={data} chosen={after} onChange={(brokers) => (chosen.value = brokers)} />}
    </ActDialog>
  )
}

function BrokerChoice(props: { placement: PlacementResponse; chosen: Brokers; onChange: (brokers: Brokers) => void }) {
  const { placement, chosen, onChange } = props
  const { brokers, replicas, minIsr } = placement
  return (
    <>
      <fieldset class="field">
        <legend>Brokers</legend>
        {brokers.map(({ id, rack, isFenced }) => (
          <Checkbox
            key={id}
            label={[`Broker ${id}`, rack, isFenced && 'fenced'].filter(Boolean).join(' · ')}
            disabled={isFenced && !replicas.includes(id)}
            value={chosen.includes(id)}
            onChange={(isOn) => onChange(isOn ? [...chosen, id] : chosen.filter((other) => other !== id))}
          />
        ))}
      </fieldset>
      <Facts
        list
        facts={{ Replicas: `${replicas.join(', ')} → ${chosen.join(', ') || 'none'}`, 'Preferred leader': chosen[0] }}
      />
      {chosen.length > 0 && chosen.length < replicas.length && (
        <Callout tone="warn">
          The partition will have {plural(chosen.length, 'replica')} instead of {replicas.length}.
          {chosen.length <= minIsr && ' Writes to the partition will then stop if one broker fails.'}
        </Callout>
      )}
    </>
  )
}

export function CancelDialog({ move, bootstrap }: DialogProps & { readonly move: ReassignmentRow }) {
  const stays = `${partitionName(move)} stays on ${brokersText(move.original)}.`
  async function cancel(): Promise<void> {
    await api.delete(reassignmentPath(move))
    notify(stays, { undo: () => moveTo(move, move.target) })
  }
  return (
    <ActDialog
      title={`Stop moving ${partitionName(move)}`}
      command={commandOf(move, move.target, bootstrap, '--cancel --preserve-throttles')}
      onAct={cancel}
    >
      <p>{stays} The data that other brokers have copied so far is deleted.</p>
    </ActDialog>
  )
}
