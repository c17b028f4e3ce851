import { measureOf, parseConfigAmount, sentence } from '@gregor/base/format'
import type { ConfigChanged, ConfigEdit, ConfigPreview, ConfigRow } from '@gregor/console-api/responses'
import { useState } from 'preact/hooks'
import {
  ActDialog,
  api,
  Checkbox,
  Facts,
  gregor,
  Message,
  notify,
  path,
  Select,
  Sentence,
  Text,
  TextField,
  usePreview
} from '../../ui/index.ts'
import { ConfigValue } from './config-value.tsx'

export interface ConfigOwner {
  readonly type: 'topic' | 'group' | 'broker'
  readonly name: string
}

export const configsPath = ({ type, name }: ConfigOwner): string => path`configs/${type}/${name}`

/** A dialog for changing one config. Its button is disabled until the preview of the entered value has loaded. */
export function EditConfig({ owner, config }: { readonly owner: ConfigOwner; readonly config: ConfigRow }) {
  const { key, value, isOwn, isSecret, fallback } = config
  const [typed, setTyped] = useState(value ?? '')
  const [isReset, setReset] = useState(false)
  const amount = parseConfigAmount(key, typed)
  const problem = 'problem' in amount && !isReset ? sentence(amount.problem) : undefined
  const edit = { key, from: isOwn ? value : null, to: isReset ? null : 'value' in amount ? amount.value : typed }
  const isChanged = problem === undefined && edit.to !== (value ?? '')
  const preview = usePreview<ConfigPreview>(`${configsPath(owner)}/preview`, isChanged ? edit : undefined)
  const { refusal, effects = [] } = preview.data ?? {}
  const setting = isReset ? key : `${key}=${isSecret ? 'SECRET' : edit.to}`
  return (
    <ActDialog
      title={`Edit ${key}`}
      act={`${isReset ? 'Reset' : 'Set'} ${key}`}
      danger={effects.some(({ isHarmful }) => isHarmful)}
      disabled={!preview.isCurrent || refusal !== null}
      command={gregor('configs', isReset ? 'unset' : 'set', owner.type, owner.name, setting)}
      onAct={() => change(owner, edit)}
    >
      <p class="muted">
        <Text value={config.doc} />
      </p>
      <ValueField
        config={config}
        value={isReset ? (fallback.value ?? '') : typed}
        disabled={isReset}
        error={problem ?? refusal ?? preview.error?.message}
        onChange={setTyped}
      />
      {isOwn && <Checkbox label="Reset to default" value={isReset} onChange={setReset} />}
      <div class={isChanged && !preview.isCurrent ? 'stack stale' : 'stack'} role="status">
        <Facts
          list
          facts={{
            Now: <ConfigValue config={config} value={value} />,
            Afterwards: isChanged ? (
              <ConfigValue config={config} value={edit.to ?? fallback.value} />
            ) : (
              <span class="muted">the same</span>
            )
          }}
        />
        {effects.map(({ text, isHarmful }) => (
          <Message key={text} tone={isHarmful ? 'warn' : 'info'} value={text} />
        ))}
      </div>
    </ActDialog>
  )
}

async function change(owner: ConfigOwner, edit: ConfigEdit): Promise<void> {
  const { undo } = await api.patch<ConfigChanged>(configsPath(owner), edit)
  notify(`Changed ${edit.key} of ${owner.type} ${owner.name}.`, {
    undo: undo === null ? undefined : () => api.patch(configsPath(owner), undo)
  })
}

interface ValueFieldProps {
  readonly config: ConfigRow
  readonly value: string
  readonly disabled: boolean
  readonly error: string | undefined
  readonly onChange: (value: string) => void
}

function ValueField({ config: { key, value, choices, allowed, isSecret }, ...field }: ValueFieldProps) {
  if (choices !== null) {
    // Always include the current value. Otherwise a different option would appear to be selected.
    const options = [...new Set([...choices, value ?? '', field.value])].map(
      (choice) => [choice, choice || '(empty)'] as const
    )
    return <Select label="Value" options={options} {...field} />
  }
  const example = measureOf(key)?.example
  const hint = <Sentence value={`${allowed}.${example === undefined ? '' : ` Units are accepted: ${example}.`}`} />
  return <TextField mono label="Value" secret={isSecret} hint={hint} {...field} />
}
