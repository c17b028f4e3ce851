import type { Choice, Completer, Completion } from '@gregor/sql/client'
import { useSignal } from '@preact/signals'
import { useId, useLayoutEffect, useRef } from 'preact/hooks'
import { Text } from '../../ui/index.ts'

interface EditorProps {
  readonly value: string
  readonly onChange: (value: string) => void
  readonly onRun: () => void
  readonly completer: Completer
  /** The position of an error in the text. The editor marks that position and moves the cursor there. */
  readonly errorAt: number | undefined
}

const CHOICES_MAX = 8

/** A copy of the text lies behind the text area. It sets the height, and positions the error mark and the suggestions. */
export function Editor({ value, onChange, onRun, completer, errorAt }: EditorProps) {
  const id = useId()
  const area = useRef<HTMLTextAreaElement>(null)
  const suggestions = useSuggestions(completer)
  const { offered, active } = suggestions
  useLayoutEffect(() => {
    if (errorAt === undefined) return
    area.current?.focus()
    area.current?.setSelectionRange(errorAt, errorAt)
  }, [errorAt])

  function accept({ text }: Choice): void {
    area.current!.setSelectionRange(offered!.start, offered!.end)
    // Unlike assigning to `value`, this command keeps the browser's undo history.
    document.execCommand('insertText', false, text)
    suggestions.close()
  }
  function actionOf({ key, ctrlKey, metaKey, shiftKey }: KeyboardEvent): (() => void) | undefined {
    if (key === 'Enter' && (ctrlKey || metaKey)) return () => [suggestions.close(), onRun()]
    if (key === ' ' && ctrlKey) return () => void suggestions.open(area.current!)
    if (offered === undefined) return undefined
    if (key === 'Escape') return suggestions.close
    if (key === 'ArrowDown' || key === 'ArrowUp') return () => suggestions.move(key === 'ArrowDown' ? 1 : -1)
    // Enter starts a new line, unless the user has selected a suggestion.
    const accepts = (key === 'Tab' && !shiftKey) || (key === 'Enter' && active !== undefined)
    return accepts ? () => accept(offered.choices[active ?? 0]!) : undefined
  }
  function onKeyDown(event: KeyboardEvent): void {
    const action = event.isComposing ? undefined : actionOf(event)
    if (action === undefined) return suggestions.close()
    event.preventDefault()
    action()
  }
  function onInput(): void {
    const { value: text, selectionStart } = area.current!
    onChange(text)
    if (/[\p{L}\d_."]/u.test(text[selectionStart - 1] ?? '')) void suggestions.open(area.current!)
    else suggestions.close()
  }

  const at = offered?.start ?? errorAt ?? value.length
  const marked = offered === undefined && errorAt !== undefined ? (/^(?:\w+|.)/u.exec(value.slice(at))?.[0] ?? '') : ''
  return (
    <div class="field">
      <label for={id} class="unseen">
        Statements
      </label>
      <div class="editor mono">
        <textarea
          id={id}
          ref={area}
          value={value}
          placeholder="SHOW TABLES"
          spellcheck={false}
          autocapitalize="off"
          autocomplete="off"
          aria-autocomplete="list"
          aria-describedby={`${id}-keys`}
          aria-invalid={errorAt !== undefined}
          aria-controls={offered && `${id}-list`}
          aria-activedescendant={active === undefined ? undefined : `${id}-${active}`}
          onKeyDown={onKeyDown}
          onInput={onInput}
          onBlur={suggestions.close}
          onClick={suggestions.close}
        />
        <div class="editor-copy" aria-hidden="true">
          {value.slice(0, at)}
          <mark>{marked}</mark>
          {value.slice(at + marked.length)}{' '}
        </div>
        {offered && <Choices id={id} choices={offered.choices} active={active} onAccept={accept} />}
      </div>
      <small id={`${id}-keys`}>Ctrl+Enter runs the statements. Ctrl+Space suggests names, and Tab accepts one.</small>
      <span class="unseen" role="status">
        {offered && `Suggestion: ${offered.choices[0]!.text}`}
      </span>
    </div>
  )
}

function useSuggestions(completer: Completer) {
  const offered = useSignal<Completion | undefined>(undefined)
  const active = useSignal<number | undefined>(undefined)
  /** Column names load asynchronously, so a response is dropped if the user has typed since the request was sent. */
  const requests = useRef(0)
  function close(): void {
    requests.current++
    offered.value = undefined
    active.value = undefined
  }
  async function open({ value, selectionStart }: HTMLTextAreaElement): Promise<void> {
    close()
    const request = requests.current
    const { start, end, choices } = await completer.complete(value, selectionStart)
    const typed = value.slice(start, end).toLowerCase()
    const shown = choices.filter(({ text }) => text.toLowerCase() !== typed).slice(0, CHOICES_MAX)
    if (request === requests.current && shown.length > 0) offered.value = { start, end, choices: shown }
  }
  function move(step: 1 | -1): void {
    const { length } = offered.value!.choices
    active.value = ((active.value ?? Math.min(0, -step)) + step + length) % length
  }
  return { offered: offered.value, active: active.value, open, close, move }
}

interface ChoicesProps {
  readonly id: string
  readonly choices: readonly Choice[]
  readonly active: number | undefined
  readonly onAccept: (choice: Choice) => void
}

function Choices({ id, choices, active, onAccept }: ChoicesProps) {
  const list = useRef<HTMLUListElement>(null)
  useLayoutEffect(() => {
    const element = list.current!
    const editor = element.parentElement!
    const { offsetLeft, offsetTop, offsetHeight } = editor.querySelector('mark')!
    element.style.top = `${offsetTop + offsetHeight + 4}px`
    element.style.setProperty('--cursor', `${offsetLeft}px`)
  })
  return (
    <ul ref={list} id={`${id}-list`} role="listbox" aria-label="Suggestions">
      {choices.map((choice, index) => (
        <li
          key={choice.text}
          id={`${id}-${index}`}
          role="option"
          aria-selected={index === active}
          onMouseDown={(event) => {
            // The text area must keep the focus.
            event.preventDefault()
            onAccept(choice)
          }}
        >
          <Text value={choice.text} /> <Text small value={choice.detail} />
        </li>
      ))}
    </ul>
  )
}
