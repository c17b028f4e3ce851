import type { TopicList } from '@gregor/console-api/responses'
import { useState } from 'preact/hooks'
import {
  ActDialog,
  api,
  Command,
  Empty,
  Form,
  gregor,
  navigate,
  notify,
  path,
  Select,
  TextField
} from '../../ui/index.ts'

const HOUR_MS = 3_600_000

const keeping = [
  ['', 'Cluster default'],
  [`retention.ms=${HOUR_MS}`, 'For an hour'],
  [`retention.ms=${24 * HOUR_MS}`, 'For a day'],
  [`retention.ms=${7 * 24 * HOUR_MS}`, 'For a week'],
  [`retention.ms=${30 * 24 * HOUR_MS}`, 'For 30 days'],
  ['retention.ms=-1', 'Forever'],
  ['cleanup.policy=compact', 'Latest record of each key']
] as const

/** Non-numeric text is sent unchanged, so that the broker reports the invalid field. */
const countOf = (text: string): number | string | null => (/^\d+$/.test(text) ? Number(text) : text || null)

async function create(name: string, settings: object = {}): Promise<void> {
  await api.post('/admin/v1/topics', { topic: name, ...settings })
  notify(`Created ${name}.`)
  navigate(path`#/topics/${name}`)
}

export function CreateTopic() {
  const [typed, setTyped] = useState('')
  const [partitions, setPartitions] = useState('')
  const [replicas, setReplicas] = useState('')
  const [config, setConfig] = useState('')
  const name = typed.trim()
  const [key = '', value] = config.split('=')
  const settings = {
    partitions: countOf(partitions),
    replicationFactor: countOf(replicas),
    config: config ? { [key]: value } : {}
  }
  const options = Object.entries({ '--partitions': partitions, '--replication-factor': replicas, '--config': config })
  return (
    <ActDialog
      title="Create a topic"
      act={`Create ${name || 'topic'}`}
      command={gregor('topics', 'create', name || 'NAME', ...options.filter(([, given]) => given).flat())}
      onAct={() => create(name, settings)}
    >
      <TextField
        required
        label="Name"
        hint="Letters, digits, dots, dashes and underscores."
        value={typed}
        onChange={setTyped}
      />
      <div class="columns">
        <TextField
          numeric
          label="Partitions"
          placeholder="Default"
          hint="The maximum number of group members that can read in parallel."
          value={partitions}
          onChange={setPartitions}
        />
        <TextField
          numeric
          label="Replicas"
          placeholder="Default"
          hint="The number of brokers that store each record."
          value={replicas}
          onChange={setReplicas}
        />
      </div>
      <Select label="Keep records" options={keeping} value={config} onChange={setConfig} />
    </ActDialog>
  )
}

export function FirstTopic({ list: { isFiltered, denied } }: { readonly list: TopicList }) {
  const [typed, setTyped] = useState('')
  const name = typed.trim()
  return (
    <Empty title={isFiltered ? 'No topics are visible to you' : 'No topics yet'}>
      <p>
        {isFiltered ? 'You need the Describe permission on a topic to see it.' : 'A topic holds records of one kind.'}
      </p>
      <Form changes act={`Create ${name || 'topic'}`} denied={denied.create} onAct={() => create(name)}>
        <TextField required label="Name of the first topic" placeholder="orders" value={typed} onChange={setTyped} />
      </Form>
      <p>Then write to it, here or from a shell:</p>
      <Command line={`echo hello | ${gregor('produce', name || 'orders')}`} />
    </Empty>
  )
}
