import { useSignal } from '@preact/signals'
import { useEffect, useRef, useState } from 'preact/hooks'
import { type ConnectorConfig, problemsIn, type Validation } from '@gregor/admin/connect'
import { asApiError, bound, Button, Form, Loaded, Message, plural, TextField } from '../../ui/index.ts'
import { type Entry, KeyField } from './key-field.tsx'
import { useDenied } from './parts.ts'
import { type Draft, entryOf, useDraft } from './use-draft.ts'

interface ConfigFormProps {
  readonly act: string
  /** If this config has a name, it belongs to an existing connector, and the name cannot be changed. */
  readonly initial: ConnectorConfig
  readonly onSave: (config: ConnectorConfig, initial: ConnectorConfig) => Promise<void>
  readonly onCancel: () => void
}

export function ConfigForm({ act, onSave, onCancel, ...props }: ConfigFormProps) {
  const [initial] = useState(props.initial)
  const draft = useDraft(initial)
  const denied = useDenied()
  const box = useRef<HTMLDivElement>(null)
  const { verdict } = draft
  useEffect(() => {
    const invalid = verdict ? [...box.current!.querySelectorAll<HTMLElement>('[aria-invalid=true]')] : []
    for (const field of invalid) field.closest('details')?.setAttribute('open', '')
    invalid[0]?.focus()
  }, [verdict])
  // A rejected save returns one message for all keys, so run a validation to get the errors for each field.
  const save = (): Promise<void> =>
    onSave(draft.config, initial).catch(async (error: unknown) => {
      if (asApiError(error).status !== 400 || (await draft.check()).error_count === 0) throw error
    })
  return (
    <div class="connector-form" ref={box}>
      <Loaded resource={draft.resource}>
        {(validation) => (
          <Form
            changes
            act={act}
            denied={denied}
            onAct={save}
            onCancel={onCancel}
            beside={
              <Button denied={denied} onClick={() => draft.check()}>
                Test connection
              </Button>
            }
          >
            <Fields draft={draft} validation={validation} initial={initial} />
            {verdict && <Verdict validation={verdict} />}
          </Form>
        )}
      </Loaded>
    </div>
  )
}

function Verdict({ validation }: { readonly validation: Validation }) {
  const { errors, warnings } = problemsIn(validation)
  const isBad = errors.length > 0
  const lines = isBad ? errors : warnings
  const title = `The config ${lines[0] ? `has ${plural(lines.length, isBad ? 'error' : 'warning')}` : 'is valid'}.`
  return <Message tone={isBad ? 'bad' : lines[0] ? 'warn' : 'ok'} value={[title, ...lines].join('\n')} />
}

const rankOf = ({ definition }: Entry): number => (definition?.required ? 0 : 1)

interface FieldsProps {
  readonly draft: Draft
  readonly validation: Validation
  readonly initial: ConnectorConfig
}

function Fields({ draft, validation, initial }: FieldsProps) {
  const added = useSignal<readonly string[]>([])
  const newKey = useSignal('')
  const isElsewhere = (key: string): boolean =>
    added.value.includes(key) || key === 'connector.class' || (key === 'name' && key in initial)
  const entriesIn = (group: string | undefined): Entry[] =>
    validation.configs.filter(({ definition, value }) => definition?.group === group && !isElsewhere(value.name))
  const unknown = entriesIn(undefined).map(({ value }) => value.name)
  // The field order and the expanded groups are chosen only once, so that no field moves while the user types in it.
  const [start] = useState(() => ({
    first: validation.configs.flatMap(({ definition }) => (definition?.required ? definition.group : [])),
    open: validation.groups.filter((group) => entriesIn(group).some(({ value }) => value.name in initial)),
    others: unknown
  }))
  const groups = [...new Set([...start.first, ...validation.groups])].filter((group) => entriesIn(group).length > 0)
  const others = [...new Set([...start.others, ...unknown, ...added.value])]
  const field = (key: string) => (
    <KeyField
      key={key}
      name={key}
      entry={entryOf(validation, key)}
      value={draft.config[key] ?? ''}
      onChange={(value) => draft.set(key, value)}
      {...draft.problemsOf(key)}
    />
  )
  function add(): void {
    const [, key = '', value] = /^\s*([^=]*?)\s*(?:=\s*(.*))?$/.exec(newKey.value)!
    if (key === 'name' || key === 'connector.class' || key === '') return
    if (value !== undefined) draft.set(key, value)
    added.value = [...added.value, key]
    newKey.value = ''
  }
  // Enter would otherwise submit the form without the new key.
  function addOnEnter(event: KeyboardEvent): void {
    if (event.key !== 'Enter' || !(event.target instanceof HTMLInputElement)) return
    event.preventDefault()
    add()
  }
  return (
    <>
      {groups.map((group) => (
        <details key={group} class="card" open={start.first.includes(group) || start.open.includes(group)}>
          <summary>{group}</summary>
          <div class="key-fields">
            {entriesIn(group)
              .filter(({ value }) => !start.others.includes(value.name))
              .toSorted((a, b) => rankOf(a) - rankOf(b))
              .map(({ value }) => field(value.name))}
          </div>
        </details>
      ))}
      <details class="card" open={others.length > 0}>
        <summary>Other keys</summary>
        <div class="key-fields">{others.map(field)}</div>
        <div class="toolbar" onKeyDown={addOnEnter}>
          <TextField label="New key" placeholder="key=value" {...bound(newKey)} />
          <Button icon="plus" disabled={newKey.value.trim() === ''} onClick={add}>
            Add key
          </Button>
        </div>
      </details>
    </>
  )
}
