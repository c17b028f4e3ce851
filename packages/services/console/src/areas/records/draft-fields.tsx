import type { DatumDraft, RecordDraft } from '@gregor/console-api/responses'
import { Button, Checkbox, Select, TextField, useResource, useSettled, withQuery } from '../../ui/index.ts'

export const emptyDatum: DatumDraft = { isNull: false, encoding: 'text', text: '' }

const encodings = { text: 'Text', json: 'JSON', hex: 'Hex', base64: 'Base64', schema: 'Schema' }
const plainEncodings = (['text', 'json', 'hex', 'base64'] as const).map((name) => [name, encodings[name]] as const)

interface DatumProps {
  readonly name: string
  readonly draft: DatumDraft
  readonly onChange: (draft: DatumDraft) => void
}

/** Null has its own toggle, because an empty string is a valid value. Typing turns the toggle off. */
export function DatumFields(props: DatumProps & { readonly rows: number; readonly usualSubject: string }) {
  const { name, draft, rows, usualSubject, onChange } = props
  const subject = draft.subject ?? (draft.schemaId === undefined ? usualSubject : '')
  return (
    <div class="datum-fields">
      <TextField mono label={name} rows={rows} {...textField(props)} />
      <div class="toolbar">
        <Select
          hideLabel
          label={`${name} encoding`}
          options={encodings}
          value={draft.encoding}
          onChange={(encoding) => onChange({ ...draft, encoding, subject })}
        />
        <Checkbox
          label={`Null ${name.toLowerCase()}`}
          value={draft.isNull}
          onChange={(isNull) => onChange({ ...draft, isNull })}
        />
      </div>
      {draft.encoding === 'schema' && !draft.isNull && <SchemaFields {...props} />}
    </div>
  )
}

function textField({ draft, onChange }: Omit<DatumProps, 'name'>) {
  // A text area reports every line break as a line feed.
  const lineBreak = draft.text.includes('\r\n') && !/(?<!\r)\n/.test(draft.text) ? '\r\n' : '\n'
  return {
    value: draft.isNull ? '' : draft.text,
    placeholder: draft.isNull ? 'null' : 'empty',
    onChange: (text: string) => onChange({ ...draft, text: text.replaceAll('\n', lineBreak), isNull: false })
  }
}

function SchemaFields({ name, draft, onChange }: DatumProps) {
  const { subject = '', message = '', schemaId } = draft
  const subjects = useResource<string[]>(withQuery('subject-names', { search: useSettled(subject) }), { everyMs: 0 })
  return (
    <div class="columns">
      <TextField
        label={`${name} subject`}
        placeholder={schemaId === undefined ? 'Search subjects' : `Schema ${schemaId}, as in the original`}
        hint="The JSON above is encoded with the latest version of the subject."
        suggestions={subjects.data ?? []}
        value={subject}
        onChange={(text) => onChange({ ...draft, subject: text })}
      />
      <TextField
        label={`${name} message`}
        placeholder="The first"
        hint="Only for Protobuf."
        value={message}
        onChange={(text) => onChange({ ...draft, message: text })}
      />
    </div>
  )
}

type Headers = RecordDraft['headers']

export function HeaderFields(props: { readonly value: Headers; readonly onChange: (headers: Headers) => void }) {
  const { value: headers, onChange } = props
  return (
    <fieldset class="field">
      <legend>Headers</legend>
      {headers.map(({ key, value }, index) => {
        const name = `header ${index + 1}`
        const setValue = (draft: DatumDraft): void => onChange(headers.with(index, { key, value: draft }))
        return (
          <div key={index} class="row header-fields" role="group" aria-label={name}>
            <TextField
              mono
              hideLabel
              label={`Name of ${name}`}
              placeholder="name"
              value={key}
              onChange={(text) => onChange(headers.with(index, { key: text, value }))}
            />
            <TextField
              mono
              hideLabel
              label={`Value of ${name}`}
              rows={1}
              {...textField({ draft: value, onChange: setValue })}
            />
            <Select
              hideLabel
              label={`Encoding of ${name}`}
              options={plainEncodings}
              value={value.encoding}
              onChange={(encoding) => setValue({ ...value, encoding })}
            />
            <Checkbox label="Null" value={value.isNull} onChange={(isNull) => setValue({ ...value, isNull })} />
            <Button
              small
              kind="quiet"
              icon="close"
              label={`Remove ${name}`}
              onClick={() => onChange(headers.toSpliced(index, 1))}
            />
          </div>
        )
      })}
      <Button small icon="plus" onClick={() => onChange([...headers, { key: '', value: emptyDatum }])}>
        Add header
      </Button>
    </fieldset>
  )
}
