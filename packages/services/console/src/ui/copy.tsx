import { useSignal } from '@preact/signals'
import { after } from '../io/clock.ts'
import { Button } from './button.tsx'
import { visible } from './hidden-characters.ts'

export function CopyButton({ text, label = 'Copy' }: { readonly text: string; readonly label?: string }) {
  const isCopied = useSignal(false)
  async function copy(): Promise<void> {
    await toClipboard(text)
    isCopied.value = true
    after(1500, () => (isCopied.value = false))
  }
  return (
    <Button small kind="quiet" icon={isCopied.value ? 'check' : 'copy'} onClick={copy}>
      {isCopied.value ? 'Copied' : label}
    </Button>
  )
}

async function toClipboard(text: string): Promise<void> {
  if (isSecureContext) return navigator.clipboard.writeText(text)
  // Over plain HTTP, browsers offer only the legacy clipboard API.
  const fill = (event: ClipboardEvent): void => {
    event.clipboardData?.setData('text/plain', text)
    event.preventDefault()
  }
  document.addEventListener('copy', fill)
  const isDone = document.execCommand('copy')
  document.removeEventListener('copy', fill)
  if (!isDone) throw new Error('The browser does not allow copying. Select the text and copy it.')
}

/** A command may contain an entire record. The displayed command is truncated, but the copied one is complete. */
const SHOWN_MAX = 600

/** Shows a command with a copy button. Build `line` with `commandLine`. */
export function Command({ line }: { readonly line: string }) {
  return (
    <div class="command">
      <CopyButton text={line} />
      <code>{visible(line.length > SHOWN_MAX ? `${line.slice(0, SHOWN_MAX)}…` : line, { keepLines: true })}</code>
    </div>
  )
}
