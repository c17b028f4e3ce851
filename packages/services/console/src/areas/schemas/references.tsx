import type { Signal } from '@preact/signals'
import { Button, TextField } from '../../ui/index.ts'

export interface TypedReference {
  readonly name: string
  readonly subject: string
  /** Empty for the latest version. */
  readonly version: string
}

export function ReferenceFields({ references }: { readonly references: Signal<readonly TypedReference[]> }) {
  const all = references.value
  const field = (index: number, key: keyof TypedReference) => ({
    value: all[index]![key],
    onChange: (text: string) =>
      (references.value = references.value.with(index, { ...references.value[index]!, [key]: text }))
  })
  return (
    <>
      {all.map((_, index) => (
        <div key={index} class="toolbar reference" role="group" aria-label={`Reference ${index + 1}`}>
          <TextField label="Name in the schema" required {...field(index, 'name')} />
          <TextField label="Referenced subject" required {...field(index, 'subject')} />
          <TextField label="Referenced version" numeric placeholder="Latest" {...field(index, 'version')} />
          <Button kind="quiet" onClick={() => (references.value = all.toSpliced(index, 1))}>
            Remove
          </Button>
        </div>
      ))}
      <Button small icon="plus" onClick={() => (references.value = [...all, { name: '', subject: '', version: '' }])}>
        Add reference
      </Button>
    </>
  )
}
