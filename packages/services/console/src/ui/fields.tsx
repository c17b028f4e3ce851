import type { ComponentChildren } from 'preact'
import { useId } from 'preact/hooks'
import { Icon } from './icon.tsx'
import { visible } from './hidden-characters.ts'
import { Sentence } from './text.tsx'

interface FieldProps<Value> {
  readonly label: string
  readonly value: Value
  readonly onChange: (value: Value) => void
  readonly hint?: ComponentChildren
  readonly error?: string | undefined
  readonly disabled?: boolean
  readonly hideLabel?: boolean
}

/** Returns the attributes that link a control to its label, hint and error. */
function useControl({ hint, error, disabled }: Pick<FieldProps<unknown>, 'hint' | 'error' | 'disabled'>) {
  const id = useId()
  const describedBy = (error ?? hint) ? `${id}-note` : undefined
  return { id, disabled, 'aria-describedby': describedBy, 'aria-invalid': error !== undefined }
}

function Field<Value>(props: FieldProps<Value> & { id: string; children: ComponentChildren }) {
  const { id, label, hint, error, hideLabel = false, children } = props
  return (
    <div class="field">
      <label for={id} class={hideLabel ? 'unseen' : undefined}>
        {visible(label)}
      </label>
      {children}
      {(error ?? hint) && (
        <small id={`${id}-note`} class={error === undefined ? undefined : 'problem'}>
          {error === undefined ? hint : <Sentence value={error} />}
        </small>
      )}
    </div>
  )
}

interface TextFieldProps extends FieldProps<string> {
  readonly placeholder?: string
  readonly required?: boolean
  readonly mono?: boolean
  /** Shows a numeric keyboard on phones. The value stays a string, because it may exceed 2^53. */
  readonly numeric?: boolean
  readonly secret?: boolean
  readonly autocomplete?: string
  readonly rows?: number
  readonly suggestions?: readonly string[]
}

export function TextField(props: TextFieldProps) {
  const { value, onChange, placeholder, required, rows, suggestions, autocomplete = 'off' } = props
  const control = {
    ...useControl(props),
    value,
    placeholder,
    required,
    autocomplete,
    autocapitalize: 'off' as const,
    spellcheck: false,
    class: props.mono === true ? 'mono' : undefined,
    inputMode: props.numeric === true ? ('numeric' as const) : undefined,
    onInput: (event: { currentTarget: { value: string } }) => onChange(event.currentTarget.value)
  }
  function input() {
    if (rows !== undefined) return <textarea {...control} rows={rows} />
    if (props.secret === true) return <input {...control} type="password" />
    return suggestions === undefined ? <input {...control} /> : <input {...control} list={`${control.id}-list`} />
  }
  return (
    <Field {...props} id={control.id}>
      {input()}
      {suggestions && (
        <datalist id={`${control.id}-list`}>
          {suggestions.map((suggestion) => (
            <option key={suggestion} value={suggestion} />
          ))}
        </datalist>
      )}
    </Field>
  )
}

export function SearchField(props: Pick<TextFieldProps, 'label' | 'value' | 'onChange' | 'placeholder'>) {
  const { label, value, onChange, placeholder = label } = props
  return (
    <div class="search">
      <Icon name="search" />
      <input
        type="search"
        aria-label={label}
        placeholder={placeholder}
        spellcheck={false}
        value={value}
        onInput={(event) => onChange(event.currentTarget.value)}
      />
    </div>
  )
}

interface ChoiceProps<Value extends string> extends FieldProps<Value> {
  /** A map from values to labels, or a list. A list item is a `[value, label]` pair or just a value. */
  readonly options: Readonly<Record<Value, string>> | readonly (Value | readonly [Value, string])[]
}

function pairsOf<Value extends string>({ options }: Pick<ChoiceProps<Value>, 'options'>): (readonly [Value, string])[] {
  if (!Array.isArray(options)) return Object.entries(options) as [Value, string][]
  return options.map((option: Value | [Value, string]) => (typeof option === 'string' ? [option, option] : option))
}

export function Select<Value extends string>(props: ChoiceProps<Value>) {
  const control = useControl(props)
  return (
    <Field {...props} id={control.id}>
      <select {...control} value={props.value} onChange={(event) => props.onChange(event.currentTarget.value as Value)}>
        {pairsOf(props).map(([value, words]) => (
          <option key={value} value={value}>
            {visible(words)}
          </option>
        ))}
      </select>
    </Field>
  )
}

export function Segments<Value extends string>(props: Omit<ChoiceProps<Value>, 'hint' | 'error'>) {
  const name = useId()
  return (
    <fieldset class="field" disabled={props.disabled}>
      <legend class={props.hideLabel === true ? 'unseen' : undefined}>{props.label}</legend>
      <div class="segments">
        {pairsOf(props).map(([value, words]) => (
          <label key={value}>
            <input type="radio" name={name} checked={value === props.value} onChange={() => props.onChange(value)} />
            {words}
          </label>
        ))}
      </div>
    </fieldset>
  )
}

export function Checkbox({ label, value, onChange, disabled, hideLabel }: Omit<FieldProps<boolean>, 'hint' | 'error'>) {
  return (
    <label class="checkbox">
      <input
        type="checkbox"
        checked={value}
        disabled={disabled}
        onChange={(event) => onChange(event.currentTarget.checked)}
      />
      <span class={hideLabel === true ? 'unseen' : undefined}>{visible(label)}</span>
    </label>
  )
}
