import type { ConfigRow } from '@gregor/console-api/responses'
import { Text } from '../../ui/index.ts'
import { amountText } from './amounts.ts'

export function ConfigValue({ config, value }: { readonly config: ConfigRow; readonly value: string | null }) {
  if (config.isSecret) return <span class="muted">hidden</span>
  if (value === null || value === '') return <span class="muted">{value === null ? 'not set' : 'empty'}</span>
  const amount = amountText(config.key, value)
  return (
    <span>
      <Text mono value={value} /> {amount && <span class="muted nowrap">({amount})</span>}
    </span>
  )
}
