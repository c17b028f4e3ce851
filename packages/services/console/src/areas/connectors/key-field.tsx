import { SECRET_MASK, type Validation } from '@gregor/admin/connect'
import { Select, Sentence, Status, TextField } from '../../ui/index.ts'

export type Entry = Validation['configs'][number]

interface KeyFieldProps {
  readonly name: string
  /** Undefined if the broker has not seen this key yet. */
  readonly entry: Entry | undefined
  readonly value: string
  readonly error: string | undefined
  readonly warning: string | undefined
  readonly onChange: (value: string) => void
}

export function KeyField({ name, entry, warning, ...field }: KeyFieldProps) {
  const { type, required, documentation, default_value: preset } = entry?.definition ?? {}
  const label = required ? `${name} (required)` : name
  const hint = warning ? <Status tone="warn">{warning}</Status> : documentation && <Sentence value={documentation} />
  const choices = type === 'BOOLEAN' ? ['true', 'false'] : (entry?.value.recommended_values ?? [])
  if (choices.length > 0 && type !== 'LIST') {
    // A stored value may be spelled differently from the choices, or be an alias.
    const values = [...new Set([...choices, field.value])].filter((choice) => choice !== '')
    const options = [['', preset ? `Default: ${preset}` : 'Not set'] as const, ...values]
    return <Select {...field} label={label} hint={hint} options={options} />
  }
  // A single-line input would remove the line breaks of a pasted key or certificate.
  const hasLines =
    name.endsWith('.private.key') || /\bPEM\b(?! file)/.test(documentation ?? '') || field.value.includes('\n')
  const isReference = /^\$\{(?:file|env):/.test(field.value)
  // The mask stands for the whole secret, so any edit replaces it. Its dots cannot be confused with typed asterisks.
  const masked = field.value === SECRET_MASK && {
    value: '••••••••',
    onChange: (typed: string) => field.onChange(typed.replaceAll('•', ''))
  }
  return (
    <TextField
      {...field}
      {...(hasLines && { rows: 3 })}
      label={label}
      hint={hint}
      placeholder={preset ?? ''}
      secret={type === 'PASSWORD' && !isReference}
      autocomplete={type === 'PASSWORD' ? 'new-password' : 'off'}
      {...masked}
    />
  )
}
