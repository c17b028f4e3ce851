import { bound, Checkbox, Dialog, letterKeys, Segments, theme, timeZone } from '../ui/index.ts'
import { isHelpOpen } from './keys.ts'

const keys = {
  '/': 'Search',
  '↓': 'Move from the search box to the first row',
  j: 'Next row',
  k: 'Previous row',
  Enter: 'Open the row',
  Esc: 'Close a dialog',
  '?': 'Show this dialog'
}

export function Help() {
  if (!isHelpOpen.value) return null
  return (
    <Dialog title="Settings and shortcuts" onClose={() => (isHelpOpen.value = false)}>
      <div class="toolbar">
        <Segments label="Theme" {...bound(theme)} options={{ system: 'System', light: 'Light', dark: 'Dark' }} />
        <Segments label="Times" {...bound(timeZone)} options={{ local: 'Local', utc: 'UTC' }} />
      </div>
      <dl class="fact-list">
        {Object.entries(keys).map(([key, meaning]) => (
          <div key={key}>
            <dt>
              <kbd>{key}</kbd>
            </dt>
            <dd>{meaning}</dd>
          </div>
        ))}
      </dl>
      <Checkbox
        label="Use single-letter keys"
        value={letterKeys.value === 'on'}
        onChange={(isOn) => (letterKeys.value = isOn ? 'on' : 'off')}
      />
    </Dialog>
  )
}
