import type { SchemaKind, SchemaText, SchemaTrial } from '@gregor/console-api/responses'
import { useSignal } from '@preact/signals'
import {
  ActDialog,
  api,
  bound,
  Callout,
  commandLine,
  navigate,
  notify,
  path,
  Previewed,
  Segments,
  Sentence,
  TextField,
  type Tone,
  usePreview,
  withQuery
} from '../../ui/index.ts'
import { ReferenceFields, type TypedReference } from './references.tsx'
import { curl, typeNames } from './words.tsx'

const examples: Readonly<Record<SchemaKind, string>> = {
  AVRO: '{\n  "type": "record",\n  "name": "Order",\n  "fields": [{ "name": "id", "type": "long" }]\n}',
  JSON: '{\n  "type": "object",\n  "properties": { "id": { "type": "integer" } },\n  "additionalProperties": false\n}',
  PROTOBUF: 'syntax = "proto3";\n\nmessage Order {\n  int64 id = 1;\n}'
}

/** Validates a schema as the user types, and then registers it. The `after` prop is the version to start from. */
export function Register({ after: base }: { readonly after?: SchemaText }) {
  const name = useSignal('')
  const type = useSignal(base?.schemaType ?? 'AVRO')
  const text = useSignal(base?.schema ?? '')
  const references = useSignal<readonly TypedReference[]>(
    base?.references.map((known) => ({ ...known, version: String(known.version) })) ?? []
  )
  const subject = base?.subject ?? name.value.trim()
  const filled = references.value
    .filter((typed) => typed.name !== '' && typed.subject !== '')
    .map((typed) => ({ ...typed, version: Number(typed.version || -1) }))
  const draft = { subject, schemaType: type.value, schema: text.value, references: filled }
  const trial = usePreview<SchemaTrial>('subjects/try', subject === '' || text.value.trim() === '' ? undefined : draft)
  async function register(): Promise<void> {
    const { id, version } = await api.post<Pick<SchemaText, 'id' | 'version'>>('subjects', draft)
    navigate(withQuery(path`#/schemas/${subject}`, { version, against: base?.version }))
    notify(`Registered version ${version} of ${subject}, with id ${id}.`)
  }
  const fields = JSON.stringify({ schemaType: type.value, references: filled.length > 0 ? filled : undefined })
  const request = commandLine('jq', '-Rs', `{schema: .} + ${fields}`, 'FILE')
  return (
    <ActDialog
      wide
      title={base === undefined ? 'Register a schema' : `New version of ${subject}`}
      act="Register"
      denied={trial.data?.denied}
      disabled={!trial.isCurrent || !['first', 'compatible'].includes(trial.data?.outcome ?? '')}
      command={`${request} | ${curl('POST', path`subjects/${subject || 'SUBJECT'}/versions`, '-')}`}
      onAct={register}
    >
      <div class="columns">
        {base === undefined && (
          <TextField
            label="Subject"
            required
            hint="Serializers use the subject orders-value for values in the topic orders."
            {...bound(name)}
          />
        )}
        <Segments label="Type" options={typeNames} {...bound(type)} />
      </div>
      <TextField label="Schema" mono rows={10} placeholder={examples[type.value]} {...bound(text)} />
      <div role="status">
        <Previewed preview={trial} idle="The schema is checked as you type.">
          {(response) => <Outcome {...response} />}
        </Previewed>
      </div>
      <ReferenceFields references={references} />
    </ActDialog>
  )
}

function Outcome({ outcome, level, messages }: SchemaTrial) {
  const verdicts: Readonly<Record<SchemaTrial['outcome'], readonly [Tone, string]>> = {
    first: ['ok', 'Valid. There is no earlier version to compare it with.'],
    compatible: [messages.length === 0 ? 'ok' : 'warn', `Compatible under ${level}.`],
    incompatible: ['bad', `Not compatible under ${level}.`],
    invalid: ['warn', 'The schema is not valid yet.'],
    known: ['info', 'Nothing new.']
  }
  const [tone, words] = verdicts[outcome]
  return (
    <Callout tone={tone}>
      <strong>{words}</strong>
      {messages.map((message) => (
        <p key={message}>
          <Sentence value={message} />
        </p>
      ))}
    </Callout>
  )
}
